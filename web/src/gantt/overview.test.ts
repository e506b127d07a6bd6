import { expect, test } from 'vitest';
import type { Bar } from './model';
import { pixelOf, setPixels } from './overview';
import { INK, STATES } from './palette';
import { AXIS_HEIGHT, Viewport } from './viewport';

const LETTERS = new Map([
  [0, '.'],
  [pixelOf(INK.changeover), 'c'],
  [pixelOf(STATES.planned.fill), 'p'],
  [pixelOf(STATES.planned.pale), '-'],
  [pixelOf(STATES.atRisk.fill), '!'],
]);

/** A chart of 12 by 3 pixels, with a second and a row to each. */
function picture(bars: Partial<Bar>[]): string[] {
  const view = Object.assign(new Viewport(), { width: 116, height: AXIS_HEIGHT + 3, span: 12, rowHeight: 1 });
  const pixels = new Uint32Array(view.width * view.height);
  const plain = { key: '', bookingId: '', operation: 1, subLot: 0, changeoverS: 0, start: 0, end: 0, row: 0 };
  const whole = bars.map((bar): Bar => ({ ...plain, state: 'planned', labels: [], ...bar }));
  setPixels(pixels, view, whole);
  return [0, 1, 2].map((row) => {
    const line = pixels.subarray((AXIS_HEIGHT + row) * view.width).subarray(0, view.width);
    expect(line.subarray(0, view.labelWidth).some(Boolean)).toBe(false);
    return Array.from(line.subarray(view.labelWidth), (pixel) => LETTERS.get(pixel)).join('');
  });
}

test('bars are cut to the chart, and the shortest has a pixel', () => {
  const bars = [
    { start: -500, end: 3, changeoverS: 2 },
    { start: 7, end: 500, changeoverS: 2 },
    { row: 1, start: 5, end: 5.1, changeoverS: 0.1 },
  ];
  expect(picture(bars)).toEqual(['ppp....ccppp', '.....p......', '............']);
});

test('a pause is pale, and one that is out of view draws nothing', () => {
  const pauses = [
    { start: -9, end: -5 },
    { start: 3, end: 6 },
  ];
  expect(picture([{ start: -20, end: 9, pauses }])[0]).toBe('ppp---pp....');
});

test('work at risk is not covered', () => {
  expect(picture([{ start: 2, end: 3, state: 'atRisk' }, { end: 6 }])[0]).toBe('pp!pp.......');
});
