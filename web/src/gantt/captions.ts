import { joined } from '../lib/text';

/** The letters that a narrow bar keeps of a name's first word. */
const SHORT_LENGTHS = [10, 6, 4, 2];

/** The captions of pool work, longest first: the part with the buyer's reference, the part, and its beginnings. */
export function captionsOf(part: string, reference: string): string[] {
  const name = part || reference;
  const words = name.trim().split(/\s+/);
  const letters = [...words[0]!];

  const byWords = [3, 2, 1].filter((count) => count < words.length).map((count) => words.slice(0, count).join(' '));
  const byLetters = SHORT_LENGTHS.filter((count) => count < letters.length).map((count) =>
    letters.slice(0, count).join(''),
  );
  return [joined(part, reference), name, ...[...byWords, ...byLetters].map((start) => `${start}…`)];
}
