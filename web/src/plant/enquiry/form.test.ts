import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { EnquirySchema } from '../../gen/millpool/v1/parts_pb';
import { initialForm } from './form';
import { partsOf } from './parts';

function formWhenAskedAgain(material: string) {
  const order = { quantity: 20, material: '6061', details: { line: 'P1/1' } };
  const answer = { plantId: 'p', fenPerPiece: 5025n, order: { ...order, route: [{ runSPerPiece: 480 }] } };
  const records = [
    create(EnquirySchema, { id: 'new', isOpen: true, order: { ...order, material }, plants: [{ plantId: 'p' }] }),
    create(EnquirySchema, { id: 'old', order, plants: [answer] }),
  ];
  return initialForm(partsOf(records, 'p')[0], ['mill']);
}

test('a plant that is asked again starts from its last answer, unless the part has changed', () => {
  expect(formWhenAskedAgain('6061')).toMatchObject({
    draft: { steps: [{ runMin: '8' }] },
    texts: { 'price.20': '50.25' },
  });
  expect(formWhenAskedAgain('40Cr').texts).toEqual({});
});
