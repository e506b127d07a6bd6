import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { EnquiryTodoSchema } from '../gen/millpool/v1/fulfilment_pb';
import { answerCount } from './enquiryGroups';

test('answers add up over parts, and not over quantities', () => {
  const todos = [
    { part: 'a', quantity: 20, answers: 2 },
    { part: 'a', quantity: 50, answers: 2 },
    { part: 'b', quantity: 20, answers: 1 },
  ];
  expect(answerCount(todos.map((todo) => create(EnquiryTodoSchema, todo)))).toBe(3);
});
