/** Whether any of the texts contains what was typed, whatever its case and character width. */
export function matches(typed: string, ...texts: (string | undefined)[]): boolean {
  const plain = (text = ''): string => text.normalize('NFKC').toLowerCase();
  const wanted = plain(typed).trim();
  return texts.some((text) => plain(text).includes(wanted));
}
