import type { ReactNode } from 'react';
import { isModel } from '../../inspect/files';
import { useInspection } from '../../inspect/useInspection';
import type { DraftDrawing } from '../../orders/form/draft';
import { useRowEditor } from '../context';
import type { Row } from '../model/row';
import { DrawingThumbnail, ModelThumbnail } from './thumbnails';

/** The server serves a file once the row is saved with it. */
function DrawingPicture({ row }: { row: Row }): ReactNode {
  const editor = useRowEditor(row.key);
  const saved = editor.storedRow(row)?.order?.details?.drawings;
  return (
    <DrawingThumbnail sourceId={editor.get().purchase?.id} files={saved} firstName={row.draft.drawings[0]!.name} />
  );
}

function ModelPicture({ row, file }: { row: Row; file: DraftDrawing }): ReactNode {
  const inspection = useInspection('/inspections', { drawings: [file] });
  return (
    <ModelThumbnail name={file.name} inspection={inspection}>
      <DrawingPicture row={row} />
    </ModelThumbnail>
  );
}

/** A row's model, or else the first page of its drawing. The row must have a file. */
export default function Picture({ row }: { row: Row }): ReactNode {
  const model = row.draft.drawings.find(({ name }) => isModel(name));
  return model ? <ModelPicture row={row} file={model} /> : <DrawingPicture row={row} />;
}
