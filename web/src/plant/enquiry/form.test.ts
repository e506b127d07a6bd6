import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { type AnswerDraftSchema, DraftSource, EnquirySchema } from '../../gen/millpool/v1/parts_pb';
import { PriceListSchema } from '../../gen/millpool/v1/supplies_pb';
import { translators } from '../../i18n';
import { completesRoute, initialForm, initialTerms } from './form';
import { type Part, partsOf } from './parts';
import { readPart, readTerms } from './read';

const ORDER = {
  quantity: 20,
  material: '45钢',
  dueS: 1_900_000_000n,
  supplies: { material: true, outsideSteps: true, delivery: true },
};
const BLANK = { size: { xMm: 30, yMm: 80, zMm: 80 }, diameterMm: 80, massG: 1200n };
const ROUTE = [{ className: 'lathe', outsideStep: '调质', waitS: 3600 }, { className: 'mill' }];

function partWith(draft: MessageInitShape<typeof AnswerDraftSchema>): Part {
  const plant = { plantId: 'p', mayAnswer: true, draft, unlisted: { material: true, delivery: true } };
  return partsOf([create(EnquirySchema, { id: 'q', isOpen: true, order: ORDER, plants: [plant] })], 'p')[0];
}

function read(part: Part, isFixed = true) {
  const terms = readTerms({ isFixed, validDays: '7', delivery: '60' }, [part], translators.en);
  const names = { materials: [], outsideSteps: [] };
  return readPart(part, initialForm(part), { terms, names, priceList: create(PriceListSchema), t: translators.en });
}

test('a last answer gives the blank, the supplies and the terms', () => {
  const prices = { materials: [{ fenPerPiece: 550n }], delivery: { minimumFen: 6000n } };
  const answer = { ...BLANK, route: [{ className: 'lathe' }], fenPerPiece: 1200n, prices };
  const part = partWith({ source: DraftSource.LAST_ANSWER, answer });

  expect(initialTerms([part], 0)).toEqual({ isFixed: true, validDays: '7', delivery: '60' });
  expect(read(part).faults.isEmpty).toBe(true);
  expect(read(part).work).toMatchObject({ ...BLANK, prices, route: [{ setupS: 0, runSPerPiece: 0 }] });
});

test('the first plant prices the material and its outside step, and the last one the delivery', () => {
  const first = read(partWith({ answer: { ...BLANK, route: ROUTE, openSteps: [1] } }));
  expect(first.faults.missing).toEqual(['blankPrice', 'outside.调质']);
  expect(first.work?.prices?.delivery).toBeUndefined();

  const part = partWith({ source: DraftSource.OTHER_PLANT, answer: { ...BLANK, route: ROUTE, openSteps: [0] } });
  expect(completesRoute(part, initialForm(part))).toBe(true);
  expect(read(part).faults.missing).toEqual([]);
  expect(read(part).work).toMatchObject({
    openSteps: [0],
    prices: { materials: [], outsideSteps: [], delivery: { minimumFen: 6000n } },
  });
});

test('pay by use needs minutes for the own operations', () => {
  const part = partWith({ answer: { ...BLANK, route: ROUTE, openSteps: [1] } });
  expect(read(part, false).faults.missing).toEqual(['steps.0.runMin']);
});
