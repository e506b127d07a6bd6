/** Small pictures of a part, for a purchase's rows and a plant's enquiry. */

import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useMemo } from 'react';
import { request } from '../../api/http';
import type { Drawing } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import type { Preview } from '../../inspect/findings';
import type { Inspection } from '../../inspect/useInspection';
import { shade } from './shade';

const EDGE_PX = 256;
const VIEWABLE = /\.(pdf|png|jpe?g|gif|webp|bmp)$/i;
/** A phone may be on mobile data. */
const BYTES_MAX = 10 << 20;

function modelImage(preview: Preview): string {
  const canvas = Object.assign(document.createElement('canvas'), { width: EDGE_PX, height: EDGE_PX });
  canvas.getContext('2d')?.putImageData(shade(preview, EDGE_PX), 0, 0);
  return canvas.toDataURL();
}

async function firstPage(url: string): Promise<string> {
  const { openPdf } = await import('../../plant/job/pdf');
  const task = openPdf(await (await request(url)).arrayBuffer());

  try {
    const page = await (await task.promise).getPage(1);
    const { width, height } = page.getViewport({ scale: 1 });
    const viewport = page.getViewport({ scale: EDGE_PX / Math.max(width, height) });
    const canvas = Object.assign(document.createElement('canvas'), { width: viewport.width, height: viewport.height });
    await page.render({ canvas, viewport, intent: 'print' }).promise;
    return canvas.toDataURL();
  } finally {
    await task.destroy();
  }
}

let lastPdf: Promise<unknown> = Promise.resolve();

/** Each open PDF has a worker of its own, so they take turns. */
function pdfImage(url: string): Promise<string> {
  const image = lastPdf.then(() => firstPage(url));
  lastPdf = image.catch(() => undefined);
  return image;
}

function Image({ name, src }: { name: string; src: string }): ReactNode {
  const t = useT();
  return <img src={src} alt={t(`Picture of ${name}`, `${name} 的缩略图`)} />;
}

interface DrawingProps {
  /** The purchase or enquiry that serves `files`. */
  sourceId: string | undefined;
  files: Drawing[] | undefined;
  /** This name's ending stands in while no file can be shown. */
  firstName: string;
}

export function DrawingThumbnail({ sourceId, files, firstName }: DrawingProps): ReactNode {
  const file = files?.find(({ name, bytes }) => VIEWABLE.test(name) && bytes <= BYTES_MAX);
  const url = `/drawings/${sourceId}/${file?.sha256}`;
  const { data } = useQuery({
    queryKey: ['thumbnail', url],
    queryFn: () => (/\.pdf$/i.test(file!.name) ? pdfImage(url) : url),
    enabled: !!file,
    staleTime: 'static',
  });

  if (file && data) return <Image name={file.name} src={data} />;
  return <b>{/\.(\w+)$/.exec(firstName)?.[1]?.toUpperCase() ?? 'NC'}</b>;
}

interface ModelProps {
  name: string;
  inspection: Inspection;
  /** Shown if the model cannot be read. */
  children: ReactNode;
}

export function ModelThumbnail({ name, inspection: { findings, isRunning }, children }: ModelProps): ReactNode {
  const preview = findings?.[0]?.preview;
  const src = useMemo(() => preview && modelImage(preview), [preview]);

  if (src) return <Image name={name} src={src} />;
  return !isRunning && children;
}
