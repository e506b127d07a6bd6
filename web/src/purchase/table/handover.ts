import { Store } from '../../lib/store';
import { afterDrop, isTable, withFiles } from '../../tables/files';

/** The spreadsheets that were dropped on the purchase page, with their drawings. */
export const dropped = new Store<{ tables: File[]; drawings: File[] }>({ tables: [], drawings: [] });

export function drop(files: File[]): void {
  const { tables, drawings } = dropped.get();
  dropped.set({
    tables: afterDrop(tables, files.filter(isTable)),
    drawings: withFiles(
      drawings,
      files.filter((file) => !isTable(file)),
    ),
  });
}
