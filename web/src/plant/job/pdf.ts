/** PDF.js within the content security policy: no eval, no WebAssembly, and every file from this origin. */

import './pdfPolyfills';
import { getDocument, GlobalWorkerOptions, type PDFDocumentLoadingTask } from 'pdfjs-dist/legacy/build/pdf.mjs';
import workerUrl from './pdfWorker?worker&url';

GlobalWorkerOptions.workerSrc = workerUrl;

/** Chinese CAD programs often embed no fonts. Their text needs these character maps, and their symbols these fonts. */
const RESOURCES = import.meta.glob<string>(
  [
    '/node_modules/pdfjs-dist/cmaps/*{GB,CNS,B5}*.bcmap',
    '/node_modules/pdfjs-dist/standard_fonts/Foxit{Symbol,Dingbats}.pfb',
  ],
  { query: '?url', import: 'default', eager: true, exhaustive: true },
);

/** The decoders of scanned pages. PDF.js imports them by name from one folder. */
const DECODERS = import.meta.glob<string>('/node_modules/pdfjs-dist/wasm/*_nowasm_fallback.js', {
  query: '?url',
  import: 'default',
  eager: true,
  exhaustive: true,
});

function decoderFolder(): string {
  const decoder = Object.values(DECODERS)[0]!;
  return decoder.slice(0, decoder.lastIndexOf('/') + 1);
}

/** Finds a resource under the hashed name that the build gave it. */
class BundledResources {
  async fetch({ filename }: { filename: string }): Promise<Uint8Array> {
    const url = Object.entries(RESOURCES).find(([path]) => path.endsWith(`/${filename}`))?.[1];
    const response = url ? await fetch(url) : undefined;
    if (!response?.ok) throw new Error(`${filename} is not available`);
    return new Uint8Array(await response.arrayBuffer());
  }
}

export function openPdf(data: ArrayBuffer): PDFDocumentLoadingTask {
  return getDocument({
    data,
    useWasm: false,
    useWorkerFetch: false,
    BinaryDataFactory: BundledResources,
    wasmUrl: decoderFolder(),
  });
}
