/** Bars in rows too low for text. Thousands are in view then, and setting their pixels is much quicker than a canvas call each. */

import type { Bar, BarState } from './model';
import { INK, STATES } from './palette';
import type { Viewport } from './viewport';

/** A `#rrggbb` colour as a pixel of an ImageData. */
export function pixelOf(color: string): number {
  const channel = (at: number): number => parseInt(color.slice(at, at + 2), 16);
  return new Uint32Array(Uint8Array.of(channel(1), channel(3), channel(5), 255).buffer)[0]!;
}

/** In drawing order. */
function byState(bars: Bar[]): Map<BarState, Bar[]> {
  const groups = new Map(Object.keys(STATES).map((state): [BarState, Bar[]] => [state as BarState, []]));
  for (const bar of bars) groups.get(bar.state)!.push(bar);
  return groups;
}

/** Sets the pixels of these bars, each at least one, in an image of the viewport's size. */
export function setPixels(pixels: Uint32Array, view: Viewport, bars: Bar[]): void {
  const { width, height, labelWidth, start, pixelsPerSecond } = view;
  const x = (time: number): number => Math.round(labelWidth + (time - start) * pixelsPerSecond);
  const changeover = pixelOf(INK.changeover);

  for (const [state, ofState] of byState(bars)) {
    const { fill, pale } = STATES[state];
    const color = pixelOf(fill);
    const paused = pixelOf(pale);
    for (const bar of ofState) {
      const left = Math.max(labelWidth, x(bar.start));
      const end = x(bar.end);
      const right = Math.min(width, Math.max(left + 1, end - left > 3 ? end - 1 : end));
      const workFrom = Math.max(left, Math.min(right - 1, x(bar.start + bar.changeoverS)));
      const top = Math.round(view.y(bar.row + 0.14));
      const bottom = Math.min(height, Math.max(top + 1, Math.round(view.y(bar.row + 0.86))));
      for (let line = Math.max(0, top) * width; line < bottom * width; line += width) {
        for (let at = left; at < right; at++) pixels[line + at] = at < workFrom ? changeover : color;
      }

      if (!bar.pauses?.length) continue;
      for (const pause of bar.pauses) {
        // The first pixel keeps its colour, so that the shortest bar is still seen.
        const from = Math.max(left + 1, x(pause.start));
        const to = Math.min(right, x(pause.end));
        if (from >= to) continue;
        for (let line = Math.max(0, top) * width; line < bottom * width; line += width) {
          pixels.fill(paused, line + from, line + to);
        }
      }
    }
  }
}

let layer: { pen: CanvasRenderingContext2D; image: ImageData } | undefined;

export function drawOverview(pen: CanvasRenderingContext2D, view: Viewport, bars: Bar[]): void {
  const { width, height } = view;
  if (width === 0 || height === 0) return;
  if (layer?.image.width !== width || layer.image.height !== height) {
    const canvas = Object.assign(document.createElement('canvas'), { width, height });
    layer = { pen: canvas.getContext('2d')!, image: new ImageData(width, height) };
  }
  setPixels(new Uint32Array(layer.image.data.buffer).fill(0), view, bars);
  layer.pen.putImageData(layer.image, 0, 0);
  pen.imageSmoothingEnabled = false;
  pen.drawImage(layer.pen.canvas, 0, 0);
}
