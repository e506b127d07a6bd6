import type { ReactNode } from 'react';
import { Files } from '../../fulfilment/Files';
import type { Drawing } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { isModel } from '../../inspect/files';
import { useInspection } from '../../inspect/useInspection';
import { DrawingThumbnail, ModelThumbnail } from '../../purchase/picture/thumbnails';
import { useOpenDialog } from '../../ui/DialogHost';
import { Dialog } from '../common/Dialog';
import { Pictures } from '../job/Drawings';
import type { Part } from './parts';

function Model({ enquiryId, file, children }: { enquiryId: string; file: Drawing; children: ReactNode }): ReactNode {
  const inspection = useInspection(`/inspections/${enquiryId}/${file.sha256}`);
  return (
    <ModelThumbnail name={file.name} inspection={inspection}>
      {children}
    </ModelThumbnail>
  );
}

/** A part's picture, which opens its files. */
export function Picture({ part: { id, name, order } }: { part: Part }): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  const drawings = order.details?.drawings ?? [];
  if (drawings.length === 0) return null;

  const model = drawings.find((file) => isModel(file.name));
  const drawing = <DrawingThumbnail sourceId={id} files={drawings} firstName={drawings[0]!.name} />;
  const enlarged = (close: () => void): ReactNode => (
    <Dialog title={name} width={1000} onClose={close}>
      <div className="stack">
        <Files bookingId={id} files={drawings} />
        <Pictures bookingId={id} drawings={drawings} />
      </div>
    </Dialog>
  );
  return (
    <button type="button" className="plant-link enquiry-picture" onClick={() => open(enlarged)}>
      <span>
        {model ? (
          <Model enquiryId={id} file={model}>
            {drawing}
          </Model>
        ) : (
          drawing
        )}
      </span>
      {t(`Drawings (${drawings.length})`, `查看图纸（${drawings.length}）`)}
    </button>
  );
}
