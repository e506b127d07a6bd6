import { Store } from '../../lib/store';

export const TABLE_TYPES: string[] = ['.xlsx', '.xlsm', '.xls', '.csv', '.tsv'];

export function isTable({ name }: File): boolean {
  return TABLE_TYPES.some((ending) => name.toLowerCase().endsWith(ending));
}

/** The spreadsheet on the import page. The quote page sets it too. */
export const droppedTable = new Store<{ file: File; key: number } | undefined>(undefined);

let drops = 0;

export function dropTable(file: File): void {
  droppedTable.set({ file, key: ++drops });
}
