import { RowStage } from '../../gen/millpool/v1/purchase_pb';
import { isProgram } from '../../inspect/files';
import { type Draft, type DraftDrawing, machineStep } from '../../orders/form/draft';
import { UploadQueue } from '../../orders/form/uploads';
import { Autosave } from './autosave';
import { foldName, groupByPart, stemOf } from './files';
import { isSame } from './merge';
import type { Alliance } from './reading';
import { draftAfter, isUntouched, newRow, type Row, ROWS_MAX, type RowSeed, withDraft } from './row';

const NAME_MAX = 100;

/** The edits that the purchase page makes. Saves and uploads go on after the page is left. */
export class Editor extends Autosave {
  private readonly queues = new Map<string, UploadQueue>();
  private lastId = 0;

  get rows(): Row[] {
    return this.get().content.rows;
  }

  get hasBookings(): boolean {
    return this.rows.some((row) => this.storedRow(row)?.booking);
  }

  /** Whether plants have the row, so that a change would withdraw it. */
  isSent(row: Row): boolean {
    const stage = this.storedRow(row)?.stage;
    return stage === RowStage.ASKED || stage === RowStage.ANSWERED || stage === RowStage.BOOKED;
  }

  changeRow(key: string, changes: RowSeed): void {
    this.change({ rows: this.rows.map((row) => (row.key === key ? { ...row, ...changes } : row)) });
  }

  changeDraft(key: string, changes: Partial<Draft>): void {
    this.change({ rows: this.rows.map((row) => (row.key === key ? withDraft(row, changes) : row)) });
  }

  /** Adds a row in place of any untouched one. Returns nothing if the purchase is full. */
  add(seed: RowSeed): Row | undefined {
    const kept = this.rows.filter((row) => !isUntouched(row) || this.uploadsOf(row.key).isBusy);
    if (kept.length >= ROWS_MAX) return undefined;

    // A quotation may still name a removed row, so its id is not used again.
    this.lastId = 1 + Math.max(this.lastId, ...[...kept, ...(this.get().purchase?.rows ?? [])].map(({ id }) => id));
    const row = newRow(this.lastId, seed);
    this.change({ rows: [...kept, row] });
    return row;
  }

  remove({ key, id }: Row): void {
    const uploads = this.uploadsOf(key);
    uploads.list.forEach(uploads.remove);

    this.lastId = Math.max(this.lastId, id);
    this.change({ rows: this.rows.filter((row) => row.key !== key) });
  }

  /** Gives each part among the files a row. Returns the files for which there is no room. */
  addFiles(files: File[], given: Partial<Draft> = {}): File[] {
    return groupByPart(files).flatMap((group) => {
      const { name } = group[0]!;
      const row = this.rowFor(name) ?? this.add({ draft: draftAfter(this.rows.at(-1), this.alliance.offered) });
      if (!row) return group;

      this.changeDraft(row.key, { ...given, part: row.draft.part || [...stemOf(name)].slice(0, NAME_MAX).join('') });
      this.uploadsOf(row.key).add(group);
      return [];
    });
  }

  /** The unbooked row that this row's files would have joined, had it not been with plants. */
  sentNamesakeOf({ draft }: Row): Row | undefined {
    const sent = this.rows.filter((row) => this.isSent(row) && !this.storedRow(row)?.booking);
    return sent.find((row) => draft.drawings.some(({ name }) => isNamesake(row, name)));
  }

  /** Moves a row's files to another, and removes it. */
  mergeInto(target: Row, row: Row): void {
    this.attach(target.key, [...target.draft.drawings, ...row.draft.drawings]);
    this.remove(row);
  }

  uploadsOf(key: string): UploadQueue {
    const known = this.queues.get(key);
    if (known) return known;

    const queue = new UploadQueue(
      () => this.rows.find((row) => row.key === key)?.draft.drawings ?? [],
      (drawings) => this.attach(key, drawings),
    );
    queue.subscribe(() => this.set({ ...this.get() }));
    this.queues.set(key, queue);
    return queue;
  }

  /** An NC program knows the machine better than a round model does, so it clears that suggestion. */
  private attach(key: string, drawings: DraftDrawing[]): void {
    const row = this.rows.find((other) => other.key === key);
    const isSuggested = row?.measured && isSame(row.draft.steps, [machineStep({ className: 'lathe' })]);
    if (isSuggested && drawings.some(({ name }) => isProgram(name))) this.changeDraft(key, { steps: [machineStep()] });

    this.changeDraft(key, { drawings: newestByName(drawings) });
  }

  /** The row that a dropped file joins: one of its name, or the only row if that can use it. */
  private rowFor(name: string): Row | undefined {
    const open = this.rows.filter((row) => !this.isSent(row));
    const namesake = open.find((row) => isNamesake(row, name));
    if (namesake || this.rows.length > 1) return namesake;

    return open.find((row) => isProgram(name) || !namesOf(row).some(Boolean));
  }
}

function namesOf({ draft }: Row): string[] {
  return [draft.part, ...draft.drawings.map((file) => stemOf(file.name))];
}

function isNamesake(row: Row, fileName: string): boolean {
  return namesOf(row)
    .map(foldName)
    .includes(foldName(stemOf(fileName)));
}

function newestByName(drawings: DraftDrawing[]): DraftDrawing[] {
  return [...new Map(drawings.map((drawing) => [drawing.name, drawing])).values()];
}

const editors: { slot: string; editor: Editor }[] = [];
/** By entry of the browser's history. Going back to a new purchase finds it, even if it was created after the page was left. */
const visited = new Map<string, Editor>();

/** The editor of a purchase's id, or of a slot such as "new", which is free again once its purchase is created. */
export function openEditor(owner: string, slot: string, alliance: Alliance, visit: string): Editor {
  const known = editors.find((entry) => (entry.editor.get().purchase?.id ?? entry.slot) === slot);
  const editor = visited.get(visit) ?? known?.editor ?? new Editor(owner, slot, alliance);

  if (!editors.some((entry) => entry.editor === editor)) editors.push({ slot, editor });
  visited.set(visit, editor);
  return editor;
}
