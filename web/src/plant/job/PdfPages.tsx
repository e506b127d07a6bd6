import { Button } from 'antd';
import type { PDFDocumentLoadingTask, PDFDocumentProxy, RenderTask } from 'pdfjs-dist';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { request } from '../../api/http';
import { persistently } from '../../api/retry';
import { useT } from '../../i18n';
import { Loading } from '../../ui/Loaded';

/** About 200 dots per inch on A4. */
const LONG_EDGE_PX = 2300;
/** Each page takes 15 MB as a canvas, which limits how many a phone can hold. */
const PAGES_AT_A_TIME = 4;

interface PageProps {
  pdf: PDFDocumentProxy;
  number: number;
  label: string;
  onError(): void;
}

function PdfPage({ pdf, number, label, onError }: PageProps): ReactNode {
  const element = useRef<HTMLCanvasElement>(null);
  const [shape, setShape] = useState<'portrait' | 'landscape'>();
  useEffect(() => {
    const canvas = element.current!;
    let [task, isWanted] = [undefined as RenderTask | undefined, true];
    async function draw(): Promise<void> {
      const page = await pdf.getPage(number);
      if (!isWanted) return;
      const { width, height } = page.getViewport({ scale: 1 });
      const viewport = page.getViewport({ scale: LONG_EDGE_PX / Math.max(width, height) });
      [canvas.width, canvas.height] = [viewport.width, viewport.height];
      task = page.render({ canvas, viewport, intent: 'print' });
      await task.promise;
      setShape(width > height ? 'landscape' : 'portrait');
    }
    draw().catch(() => isWanted && onError());
    return () => {
      isWanted = false;
      task?.cancel();
    };
  }, [pdf, number, onError]);
  return (
    <figure className={`job-figure ${shape ?? ''}`}>
      <figcaption>{label}</figcaption>
      <canvas ref={element} role="img" aria-label={label} aria-busy={!shape} />
    </figure>
  );
}

interface Props {
  url: string;
  caption: string;
  /** Must be stable between renders. */
  onError(): void;
}

export function PdfPages({ url, caption, onError }: Props): ReactNode {
  const t = useT();
  const [pdf, setPdf] = useState<PDFDocumentProxy>();
  const [limit, setLimit] = useState(PAGES_AT_A_TIME);
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    let task: PDFDocumentLoadingTask | undefined;
    async function open(): Promise<void> {
      const download = persistently(async () => (await request(url, { signal })).arrayBuffer(), signal);
      const [{ openPdf }, data] = await Promise.all([import('./pdf'), download]);
      if (signal.aborted) return;
      task = openPdf(data);
      setPdf(await task.promise);
    }
    open().catch(() => signal.aborted || onError());
    return () => {
      controller.abort();
      void task?.destroy();
    };
  }, [url, onError]);
  if (!pdf) return <Loading />;
  const count = pdf.numPages;
  return (
    <>
      {Array.from({ length: Math.min(count, limit) }, (_, index) => (
        <PdfPage
          key={index}
          pdf={pdf}
          number={index + 1}
          label={t(`${caption}, page ${index + 1} of ${count}`, `${caption}，第 ${index + 1} 页，共 ${count} 页`)}
          onError={onError}
        />
      ))}
      {count > limit && (
        <Button className="no-print" onClick={() => setLimit(limit + PAGES_AT_A_TIME)}>
          {t(
            `Show more pages (${count - limit} are not shown or printed)`,
            `显示更多（还有 ${count - limit} 页未显示，不会打印）`,
          )}
        </Button>
      )}
    </>
  );
}
