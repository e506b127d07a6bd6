import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { type AskedPlantSchema, EnquirySchema, EnquiryStage } from '../gen/millpool/v1/parts_pb';
import { awaitsReply, responsesFor, responsesIn } from './answers';

type Plant = MessageInitShape<typeof AskedPlantSchema>;

const ANSWER = { stage: EnquiryStage.ANSWERED, quantityMin: 16, quantityMax: 24, whole: { validUntilS: 1n << 40n } };
const enquiry = (quantity: number, ...plants: Plant[]) =>
  create(EnquirySchema, { id: `of ${quantity}`, isOpen: true, order: { quantity }, plants });

test.each([
  [20, ['a of 20', 'b of 20']],
  [22, ['b of 22', 'a of 20']],
  [24, ['a of 20']],
  [25, []],
])('%s pieces have the responses %j', (quantity, expected) => {
  const enquiries = [
    enquiry(22, { plantId: 'a' }, { plantId: 'b' }),
    enquiry(20, { plantId: 'a', ...ANSWER }, { plantId: 'b' }),
  ];

  const responses = responsesFor(enquiries, quantity);
  expect(responses.map(({ enquiry, plant }) => `${plant.plantId} ${enquiry.id}`)).toEqual(expected);
});

test.each([
  ['', false],
  ['plant', true],
  ['plant buyer', false],
  ['plant buyer plant', true],
  ['buyer plant', false],
])('after the messages "%s", a reply is awaited: %s', (authors, expected) => {
  const messages = authors.split(' ').flatMap((author) => (author ? { isFromBuyer: author === 'buyer' } : []));
  const [response] = responsesIn([enquiry(20, { messages })]);

  expect(awaitsReply(response)).toBe(expected);
});
