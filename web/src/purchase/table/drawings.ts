import { create } from '@bufbuild/protobuf';
import { type Drawing, DrawingSchema, type Order, OrderDetailsSchema } from '../../gen/millpool/v1/booking_pb';
import { uploadDrawing } from '../../orders/form/uploads';

const uploaded = new WeakMap<File, Drawing>();

/** Uploads the files that have not been uploaded yet. */
export async function uploadAll(
  files: File[],
  signal: AbortSignal,
  onProgress?: (share: number) => void,
): Promise<void> {
  const waiting = [...new Set(files)].filter((file) => !uploaded.has(file));
  for (const [index, file] of waiting.entries()) {
    const drawing = await uploadDrawing(file, signal, (share) => onProgress?.((index + share) / waiting.length));
    uploaded.set(file, create(DrawingSchema, { ...drawing, bytes: BigInt(drawing.bytes) }));
  }
}

/** The order with uploaded files attached. Each replaces a drawing of the same name or content. */
export function withDrawings(order: Order, files: File[]): Order {
  if (files.length === 0) return order;
  const details = order.details ?? create(OrderDetailsSchema);
  const drawings = files
    .map((file) => uploaded.get(file)!)
    .reduce(
      (all, added) => [...all.filter(({ name, sha256 }) => name !== added.name && sha256 !== added.sha256), added],
      details.drawings,
    );
  return { ...order, details: { ...details, drawings } };
}
