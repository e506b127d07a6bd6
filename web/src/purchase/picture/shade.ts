/** Draws a mesh without WebGL, of which a browser allows fewer contexts than a purchase has rows. */

import type { Preview } from '../../inspect/findings';
import { unpack } from '../../inspect/unpack';

/** On the screen: right, down, and towards the viewer. */
interface Point {
  x: number;
  y: number;
  z: number;
}

const METAL = [196, 210, 228];
const FILLED_SHARE = 0.86;

/** The vertices from the front, right and above, fitted into a square. */
function project(positions: Uint16Array, edge: number): Point[] {
  const points = Array.from({ length: positions.length / 3 }, (_, index) => {
    const [x = 0, y = 0, z = 0] = positions.subarray(3 * index);
    const ahead = 0.6 * x - 0.8 * y;
    return { x: 0.8 * x + 0.6 * y, y: 0.6 * ahead - 0.8 * z, z: 0.8 * ahead + 0.6 * z };
  });

  function extent(axis: keyof Point): { middle: number; length: number } {
    const low = points.reduce((least, point) => Math.min(least, point[axis]), Infinity);
    const high = points.reduce((most, point) => Math.max(most, point[axis]), -Infinity);
    return { middle: (low + high) / 2, length: high - low };
  }

  const across = extent('x');
  const down = extent('y');
  const scale = (FILLED_SHARE * edge) / Math.max(across.length, down.length, 1);
  return points.map(({ x, y, z }) => ({
    x: edge / 2 + (x - across.middle) * scale,
    y: edge / 2 + (y - down.middle) * scale,
    z: z * scale,
  }));
}

/** Twice the signed area of a triangle in the plane of two axes. */
function area(a: Point, b: Point, c: Point, u: keyof Point = 'x', v: keyof Point = 'y'): number {
  return (b[u] - a[u]) * (c[v] - a[v]) - (b[v] - a[v]) * (c[u] - a[u]);
}

/** Lit from the upper left. */
function colourOf(a: Point, b: Point, c: Point): number[] {
  const normal = { x: area(a, b, c, 'y', 'z'), y: area(a, b, c, 'z', 'x'), z: area(a, b, c) };
  const length = Math.sign(normal.z) * Math.hypot(normal.x, normal.y, normal.z);
  const light = (-0.45 * normal.x - 0.55 * normal.y + 0.7 * normal.z) / length;
  return [...METAL.map((value) => value * (0.55 + 0.45 * light)), 255];
}

export function shade(preview: Preview, edge: number): ImageData {
  const points = project(unpack(preview.positions), edge);
  const image = new ImageData(edge, edge);
  const nearest = new Float32Array(edge * edge).fill(-Infinity);

  function fill(a: Point, b: Point, c: Point): void {
    const whole = area(a, b, c);
    if (whole === 0) return;

    const colour = colourOf(a, b, c);
    for (let y = Math.ceil(Math.min(a.y, b.y, c.y)); y <= Math.max(a.y, b.y, c.y); y++) {
      for (let x = Math.ceil(Math.min(a.x, b.x, c.x)); x <= Math.max(a.x, b.x, c.x); x++) {
        const pixel = { x, y, z: 0 };
        const shareA = area(pixel, b, c) / whole;
        const shareB = area(a, pixel, c) / whole;
        const shareC = 1 - shareA - shareB;
        const z = shareA * a.z + shareB * b.z + shareC * c.z;
        const at = y * edge + x;
        if (Math.min(shareA, shareB, shareC) < -1e-9 || z <= nearest[at]!) continue;

        nearest[at] = z;
        image.data.set(colour, 4 * at);
      }
    }
  }

  const corners = Array.from(unpack(preview.triangles), (index) => points[index]!);
  for (let at = 0; at < corners.length; at += 3) fill(corners[at]!, corners[at + 1]!, corners[at + 2]!);
  return image;
}
