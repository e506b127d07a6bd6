import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { EnquirySchema, EnquiryStage } from '../gen/millpool/v1/parts_pb';
import { passedText, unsharedWith } from './unshared';

const ASKED = [{ text: 'Tap the holes?' }, { text: 'No', isFromBuyer: true }];

function unshared(plantIds: string[], toB: string[] = []): string[][][] {
  const stage = EnquiryStage.ANSWERED;
  const enquiry = create(EnquirySchema, {
    plants: [
      { plantId: 'a', stage, messages: ASKED, whole: { plantIds } },
      { plantId: 'b', stage, messages: toB.map((text) => ({ text, isFromBuyer: true })) },
    ],
  });

  return enquiry.plants.map((plant) => unsharedWith(enquiry, plant));
}

test('a reply is offered to a partner until it is passed on, and never to a rival', () => {
  expect(unshared(['a', 'b'])).toEqual([[], [['Tap the holes?', 'No']]]);
  expect(unshared(['a', 'b'], ['Tap the holes?\nNo'])).toEqual([[], []]);
  expect(unshared(['a'])).toEqual([[], []]);
});

test('a message takes the exchanges that fit', () => {
  expect(passedText([['Q1', 'A1'], ['Q2', 'A2'], ['A3']], 9)).toBe('Q1\nA1\nA3');
});
