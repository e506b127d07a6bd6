import { expect, test } from 'vitest';
import { readCheckpoint } from './checkpoint';

const [root, key, forked] = ['A', 'B', 'C'].map((letter) => `${letter.repeat(43)}=`);
const note = `%E4%B8%A4%20&2\n42\n${root}\nkey ${key}\nfork first 17 ${forked}\n\n— name c2lnbmF0dXJl\n`;
const checkpoint = { origin: '两 &2', size: 42n, root, key, forks: [{ origin: 'first', size: 17n, root: forked }] };

test('a checkpoint is read with its forks, also after Notepad has saved it', () => {
  expect(readCheckpoint(note)).toEqual(checkpoint);
  expect(readCheckpoint(`\uFEFF${note.replaceAll('\n', '\r\n')}`)).toEqual(checkpoint);
});

test('a note that is cut before its signature is refused', () => {
  for (let end = 0; end <= note.indexOf('—'); end++) expect(readCheckpoint(note.slice(0, end))).toBeUndefined();
});

test('a damaged note is refused or keeps its size and fork', () => {
  for (let at = 0; at < note.length; at++) {
    for (const letter of ['%', '-', '\0', '两']) {
      const read = readCheckpoint(note.slice(0, at) + letter + note.slice(at + 1)) ?? checkpoint;
      expect(read).toMatchObject({ size: 42n, forks: [{ size: 17n }] });
    }
  }
});
