/** The numbers in a field of a preview. */
export function unpack(text: string): Uint16Array {
  return new Uint16Array(Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0)).buffer);
}
