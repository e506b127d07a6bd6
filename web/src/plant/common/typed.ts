/** A number as people type it, also with a Chinese input method; NaN if it is none. */
export function numberOf(text: string | undefined): number {
  const plain = (text ?? '').normalize('NFKC').replace('。', '.').trim();
  const isNumber = /^[+-]?(\d+|\d{1,3}(,\d{3})+)(\.\d*)?$|^[+-]?\.\d+$/.test(plain);
  return isNumber ? Number(plain.replaceAll(',', '')) : NaN;
}

/** A typed number in the API's smaller unit, such as yuan in fen. */
export function scaled(text: string, factor: number): number {
  return Math.round(numberOf(text) * factor);
}

/** An id as it is stored: FX_01 becomes fx-01. */
export function idOf(text: string | undefined): string {
  return (text ?? '')
    .normalize('NFKC')
    .trim()
    .toLowerCase()
    .replace(/[\s_]+/g, '-');
}
