import { fromJsonString } from '@bufbuild/protobuf';
import { useState } from 'react';
import { CSRF_HEADER, errorOf } from '../../api/http';
import { type Problem, problemOf } from '../../api/problem';
import { persistently } from '../../api/retry';
import { DrawingSchema } from '../../gen/millpool/v1/booking_pb';
import { isCreoVersion, isProgram } from '../../inspect/files';
import { Store, useStore } from '../../lib/store';
import type { Draft, DraftDrawing } from './draft';

const DRAWINGS = 'pdf step stp dxf png jpg jpeg gif webp bmp tif tiff';
const CAD_FILES =
  'dwg igs iges x_t x_b sldprt sldasm slddrw prt asm catpart catproduct catdrawing ipt iam idw par psm exb stl stpz';
const HEIDENHAIN_PROGRAMS = 'h i';
const ARCHIVES = 'zip 7z rar';

export const DRAWING_TYPES: string[] = `${DRAWINGS} ${CAD_FILES} ${HEIDENHAIN_PROGRAMS} ${ARCHIVES}`
  .split(' ')
  .map((ending) => `.${ending}`);
const BYTES_MAX = 100 * 2 ** 20;
export const DRAWINGS_MAX = 10;

export type Objection = 'type' | 'empty' | 'size' | 'count';

/** A file that is on its way, or was not accepted. */
export interface Upload {
  file: File;
  cancel: AbortController;
  share: number;
  failure?: Objection | Problem;
}

export interface Uploads {
  list: Upload[];
  max: number;
  isBusy: boolean;
  add(files: File[]): void;
  remove(upload: Upload): void;
}

export function objectionTo({ name, size }: File): Objection | undefined {
  if (!isProgram(name) && !isCreoVersion(name) && !DRAWING_TYPES.some((ending) => name.toLowerCase().endsWith(ending)))
    return 'type';
  if (size === 0) return 'empty';
  return size > BYTES_MAX ? 'size' : undefined;
}

/** XMLHttpRequest, because fetch reports no upload progress. */
function post(file: File, signal: AbortSignal, onProgress: (share: number) => void): Promise<DraftDrawing> {
  return new Promise<string>((resolve, reject) => {
    signal.throwIfAborted();
    const request = new XMLHttpRequest();
    request.open('POST', `/drawings?name=${encodeURIComponent(file.name)}`);
    Object.entries(CSRF_HEADER).forEach(([name, value]) => request.setRequestHeader(name, value));
    request.upload.onprogress = ({ loaded }) => onProgress(loaded / file.size);
    request.onloadend = () =>
      request.status === 200 ? resolve(request.responseText) : reject(errorOf(request.status, request.responseText));
    signal.addEventListener('abort', () => request.abort());
    request.send(file);
  }).then((json) => {
    const { sha256, name, bytes } = fromJsonString(DrawingSchema, json, { ignoreUnknownFields: true });
    return { sha256, name, bytes: Number(bytes) };
  });
}

export function uploadDrawing(
  file: File,
  signal: AbortSignal,
  onProgress: (share: number) => void,
): Promise<DraftDrawing> {
  return persistently(() => post(file, signal, onProgress), signal);
}

/** Uploads drawings, and adds each to its owner's when it has arrived. */
export class UploadQueue extends Store<Upload[]> implements Uploads {
  constructor(
    private readonly drawings: () => DraftDrawing[],
    private readonly setDrawings: (drawings: DraftDrawing[]) => void,
    readonly max = DRAWINGS_MAX,
  ) {
    super([]);
  }

  get list(): Upload[] {
    return this.get();
  }

  get isBusy(): boolean {
    return this.list.some(({ failure }) => !failure);
  }

  readonly add = (files: File[]): void => {
    const running = this.list.filter(({ failure }) => !failure);
    let free = this.max - this.drawings().length - running.length;
    const added = files.map((file): Upload => {
      const failure = objectionTo(file) ?? (free-- > 0 ? undefined : 'count');
      return { file, cancel: new AbortController(), share: 0, failure };
    });

    this.set([...running, ...added]);
    added.filter(({ failure }) => !failure).forEach((upload) => void this.send(upload));
  };

  readonly remove = ({ cancel }: Upload): void => {
    cancel.abort();
    this.set(this.list.filter((other) => other.cancel !== cancel));
  };

  private async send(upload: Upload): Promise<void> {
    const { file, cancel } = upload;
    const update = (changes: Partial<Upload>): void =>
      this.set(this.list.map((other) => (other.cancel === cancel ? { ...other, ...changes } : other)));

    try {
      const drawing = await uploadDrawing(file, cancel.signal, (share) => update({ share }));
      this.setDrawings([...this.drawings().filter(({ sha256 }) => sha256 !== drawing.sha256), drawing]);
      this.remove(upload);
    } catch (error) {
      update({ failure: problemOf(error) });
    }
  }
}

/** The uploads of a form's draft. */
export function useUploads<D extends Pick<Draft, 'drawings'>>(store: Store<D>, max = DRAWINGS_MAX): Uploads {
  const setDrawings = (drawings: DraftDrawing[]): void => store.set({ ...store.get(), drawings });
  const [queue] = useState(() => new UploadQueue(() => store.get().drawings, setDrawings, max));
  useStore(queue);
  return queue;
}
