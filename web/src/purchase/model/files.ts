import { isProgram } from '../../inspect/files';

/** A file's name without its ending. */
export function stemOf(name: string): string {
  return name.replace(/\.(prt|asm|drw)\.\d+$|\.[^.]*$/i, '').trim() || name;
}

export function foldName(name: string): string {
  return name.normalize('NFKC').toLowerCase().trim();
}

/**
 * The files of each part. Those with the same stem are one part. NC programs are mostly named by number, so they join the
 * part whose stem starts their name, or else the only part, or else each other.
 */
export function groupByPart<F extends { name: string }>(files: F[]): F[][] {
  const groups = new Map<string, F[]>();
  const put = (stem: string, file: F): unknown => groups.set(stem, [...(groups.get(stem) ?? []), file]);
  for (const file of files.filter(({ name }) => !isProgram(name))) put(foldName(stemOf(file.name)), file);

  const stems = [...groups.keys()].sort((a, b) => b.length - a.length);
  const otherwise = stems.length === 1 ? stems[0]! : '';
  for (const file of files.filter(({ name }) => isProgram(name)))
    put(stems.find((stem) => foldName(file.name).startsWith(stem)) ?? otherwise, file);

  return [...groups.values()];
}
