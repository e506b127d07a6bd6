import { create, toJsonString } from '@bufbuild/protobuf';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useState } from 'react';
import { clientOf } from '../api/client';
import { postFile } from '../api/http';
import { newRequestId } from '../api/useWrite';
import { usePerson } from '../auth/session';
import { ImportMappingService } from '../gen/millpool/v1/import_mapping_pb';
import { type TablePreview, TablePreviewSchema, TableRequestSchema } from '../gen/millpool/web/v1/web_pb';
import { useT } from '../i18n';
import { load, save } from '../lib/storage';
import { type Answer, merged } from './answers';

const mappingService = clientOf(ImportMappingService);
const BYTES_MAX = 20 << 20;
const FILES_MAX = 20;

export interface Table {
  /** Changes whenever the files are read again, except for another language. */
  key: string;
  isTooLarge: boolean;
  query: UseQueryResult<TablePreview>;
  answer(answers: Answer[]): void;
  /** Reads the files without any answers, given or saved. */
  startAgain(): void;
  reread(): void;
  skipsErrors: boolean;
  /** Reads these files again without the orders that have errors. */
  skipErrors(): void;
  /** Saves the answers for the company, or those about own orders for the plant. */
  saveMapping(): Promise<void>;
}

/** The answers for a set of files, which the first file's name identifies. */
interface Given {
  file?: string;
  answers: Answer[];
  ignoreSaved: boolean;
}

const snapshots = new WeakMap<File, { id: string; content: Promise<ArrayBuffer> }>();

/** A file is read once, because a browser refuses to read it after Excel has saved it again. */
function snapshot(file: File): { id: string; content: Promise<ArrayBuffer> } {
  if (!snapshots.has(file)) snapshots.set(file, { id: newRequestId(), content: file.arrayBuffer() });
  return snapshots.get(file)!;
}

/** Has the server read spreadsheets, which changes nothing. Answers outlast the tab until they are saved. */
export function useTable(
  kind: 'orders' | 'machines' | 'calendar' | 'own',
  params: Record<string, string>,
  files: File[],
  drawingNames: string[] = [],
): Table {
  const lang = useT().language;
  const plantId = kind === 'own' ? params.plant : undefined;
  const storageKey = ['answers', usePerson().login, kind, plantId].filter(Boolean).join('.');
  const file = files[0]?.name;
  const [given, setGiven] = useState(() => load<Given>('localStorage', storageKey));
  const [round, setRound] = useState(0);
  const { answers, ignoreSaved } = given && given.file === file ? given : { answers: [], ignoreSaved: false };
  const isTooLarge = files.length > FILES_MAX || files.reduce((sum, { size }) => sum + size, 0) > BYTES_MAX;
  const fileIds = isTooLarge ? '' : files.map((file) => snapshot(file).id).join();
  const [skippingIn, setSkippingIn] = useState<string>();
  const skipsErrors = skippingIn === fileIds;
  const key = JSON.stringify([round, params, fileIds, skipsErrors]);
  const query = useQuery<TablePreview>({
    queryKey: ['table', key, kind, lang, drawingNames],
    queryFn: async () => {
      const read = files.map(async (file) => ({
        name: file.name,
        content: new Uint8Array(await snapshot(file).content),
      }));
      const request = create(TableRequestSchema, {
        files: await Promise.all(read),
        answers,
        ignoreSaved,
        drawingNames,
        confirmLayout: true,
        skipErrors: skipsErrors,
      });
      const body = new Blob([toJsonString(TableRequestSchema, request)], { type: 'application/json' });
      return postFile(
        TablePreviewSchema,
        `/tables/${kind}?${new URLSearchParams({ ...params, lang, body: 'json' })}`,
        body,
      );
    },
    enabled: files.length > 0 && !isTooLarge,
    placeholderData: (previous, previousQuery) => (previousQuery?.queryKey[1] === key ? previous : undefined),
    structuralSharing: false,
    staleTime: 'static',
    gcTime: 0,
  });
  const reread = (): void => setRound((last) => last + 1);
  const give = (next: Given): void => {
    save('localStorage', storageKey, next);
    setGiven(next);
    reread();
  };
  return {
    key,
    isTooLarge,
    query,
    reread,
    skipsErrors,
    skipErrors: () => setSkippingIn(fileIds),
    answer: (later) => give({ file, ignoreSaved, answers: merged(answers, later) }),
    startAgain: () => give({ file, ignoreSaved: true, answers: [] }),
    saveMapping: async () => {
      const mappingJson = query.data?.mapping;
      if (mappingJson) await mappingService.putImportMapping({ requestId: newRequestId(), kind, plantId, mappingJson });
      save('localStorage', storageKey, undefined);
    },
  };
}
