import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Objective } from '../gen/millpool/v1/booking_pb';
import { translators } from '../i18n';
import { emptyDraft } from '../orders/form/draft';
import { readDraft } from '../orders/form/read';
// The text that release 0.2.0 (e031379) left in Chromium's local storage. Never edit it.
import { purchaseOf } from './convert';
import RELEASED from './fixtures/release-0.2.0.json?raw';
import { EMPTY, VERSION } from './format';
import { BasketStore } from './store';

const KEY = 'basket.yubei.buyer@yubei.example';
const NEWER = JSON.stringify({ version: VERSION + 1, parts: ['支架'] });
const released = JSON.parse(RELEASED);

beforeEach(() => {
  const texts = new Map<string, string>();
  const localStorage = {
    getItem: (key: string) => texts.get(key) ?? null,
    setItem: (key: string, text: string) => texts.set(key, text),
  };
  vi.stubGlobal('window', Object.assign(new EventTarget(), { localStorage }));
});
afterEach(() => vi.unstubAllGlobals());

const stored = () => window.localStorage.getItem(`millpool.${KEY}`)!;
const setStored = (text: string) => window.localStorage.setItem(`millpool.${KEY}`, text);
const announce = () => window.dispatchEvent(new Event('storage'));
const releasedWith = (changes: object) => JSON.stringify({ ...released, ...changes });
const withLine = (changes: object) => releasedWith({ lines: [{ ...released.lines[0], ...changes }] });

function open(text: string): BasketStore {
  setStored(text);
  return new BasketStore(KEY);
}

test('the basket of release 0.2.0 opens whole, and opening writes nothing', () => {
  expect(open(RELEASED).get()).toEqual(released);
  expect(stored()).toBe(RELEASED);
});

test('the basket of release 0.2.0 still means the same orders', () => {
  const { lines, objective } = open(RELEASED).get();
  const orders = lines.map(({ draft }) => readDraft({ ...emptyDraft(), ...draft }, [], translators.en).order);

  expect(objective).toBe(Objective.FASTEST);
  expect(lines.map(({ quantities }) => quantities)).toEqual([[20, 50, 100, 200], [5, 10], [3]]);
  expect(orders).toMatchObject([
    {
      reference: '支架',
      quantity: 20,
      material: '6061-T6',
      size: { xMm: 150, yMm: 80, zMm: 25 },
      route: [{ className: 'mill', runSPerPiece: 450, outsideStep: '阳极氧化' }],
      supplies: { material: true, outsideSteps: true, delivery: true },
      details: { drawings: [{ name: '支架.pdf' }] },
    },
    { reference: '套筒', details: { diameterMm: 44 }, options: { programs: [{ name: 'O1001.nc' }] } },
    { reference: '底板', massG: 800n, details: { part: 'DB-300' } },
  ]);
});

test('the basket of release 0.2.0 becomes a purchase with every field', () => {
  const { number, note, rows } = purchaseOf(open(RELEASED).get());
  const names = [{ part: '支架' }, { part: '套筒' }, { part: 'DB-300', note: '底板' }];

  expect([number, note]).toEqual([released.title, released.note]);
  expect(rows.map(({ draft }) => draft)).toEqual(
    names.map((name, index) => ({ ...released.lines[index].draft, reference: '', ...name })),
  );
  expect(rows.map(({ compared }) => compared.join())).toEqual(['50,100,200', '10,,', ',,']);
  expect(rows.map(({ objective }) => objective)).toEqual(Array(3).fill(Objective.FASTEST));
});

test('a change adds the version to the form that release 0.2.0 reads, and keeps unknown fields', () => {
  const store = open(releasedWith({ project: 'P-7' }));
  store.remove([released.lines[0]]);

  const { requestId } = store.get();
  expect(requestId).not.toBe(released.requestId);
  expect(JSON.parse(stored())).toEqual({
    ...released,
    version: 1,
    project: 'P-7',
    lines: released.lines.slice(1),
    requestId,
  });
  expect(new BasketStore(KEY).get()).toEqual(store.get());
});

test('a page of release 0.2.0 and a new page take turns', () => {
  const store = open(withLine({ key: 'first' }));
  const [first] = store.get().lines;

  // That release spreads its changes over what is stored.
  const seen = JSON.parse(stored());
  setStored(JSON.stringify({ ...seen, lines: [...seen.lines, ...released.lines] }));
  announce();
  expect(store.get().lines).toEqual([first, ...released.lines]);

  store.remove([first]);
  expect(JSON.parse(stored()).lines).toEqual(released.lines);
});

test.each([
  ['another form', 'newer', NEWER],
  ['a later version of this form', 'newer', releasedWith({ version: VERSION + 1 })],
  ['a cut text', 'damaged', RELEASED.slice(0, 200)],
  ['an empty text', 'damaged', ''],
  ['null', 'damaged', 'null'],
  ['version 0', 'damaged', releasedWith({ version: 0 })],
  ['a version as text', 'damaged', releasedWith({ version: '2' })],
  ['a title that is no text', 'damaged', releasedWith({ title: {} })],
  ['no list of lines', 'damaged', releasedWith({ lines: null })],
  ['an empty line', 'damaged', releasedWith({ lines: [null] })],
  ['a line without a draft', 'damaged', withLine({ draft: undefined })],
  ['a quantity as text', 'damaged', withLine({ quantities: ['5'] })],
  ['an empty step', 'damaged', withLine({ draft: { steps: [{}] } })],
])('%s counts as %s, and stays until it is discarded', (_, reason, text) => {
  const store = open(text);
  store.remove(released.lines);
  expect(store.get()).toMatchObject({ lines: [], unreadable: { reason, text } });
  expect(stored()).toBe(text);

  store.discardUnreadable();
  expect(new BasketStore(KEY).get()).toEqual(EMPTY);
});

test('a tab that missed an event overwrites nothing', () => {
  const store = open('damaged');
  setStored(RELEASED);
  store.discardUnreadable();
  expect(stored()).toBe(RELEASED);

  setStored(NEWER);
  store.remove(released.lines);
  expect(stored()).toBe(NEWER);
  expect(store.get().unreadable?.reason).toBe('newer');
});

test('the basket works in memory while the storage is full', () => {
  const store = open(RELEASED);
  window.localStorage.setItem = () => {
    throw new DOMException('full', 'QuotaExceededError');
  };

  store.remove([released.lines[0]]);
  announce();
  expect(store.get().lines).toEqual(released.lines.slice(1));
});
