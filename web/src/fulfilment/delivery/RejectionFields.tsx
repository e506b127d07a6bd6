import { Form } from 'antd';
import type { ReactNode } from 'react';
import { Action } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { type Store, useStore } from '../../lib/store';
import type { DraftDrawing } from '../../orders/form/draft';
import { useUploads } from '../../orders/form/uploads';
import { RemedyFields } from '../ActFields';
import { useFulfilment } from '../api';
import { FILES_MAX, PhotoFields, TextField } from '../EvidenceFields';
import { makersOf } from '../request';
import { stepOf } from '../steps';
import type { Line } from './lines';

export type Photos = Store<{ drawings: DraftDrawing[] }>;

interface Props {
  line: Line;
  /** Of the line's values in the form. */
  path: (string | number)[];
  photos: Photos;
}

export function RejectionFields({ line: { transfer }, path, photos }: Props): ReactNode {
  const t = useT();
  const fulfilment = useFulfilment(transfer.bookingId).data;
  const uploads = useUploads(photos, FILES_MAX);
  const { drawings } = useStore(photos);

  function checkUploads(): Promise<void> {
    if (uploads.list.length === 0) return Promise.resolve();
    return Promise.reject(new Error(t('Wait for the upload, or remove it.', '请等待上传完成，或移除该文件。')));
  }

  return (
    <div className="act-form">
      <TextField name={[...path, 'reason']} step={stepOf(Action.REJECT_PARTS, t)!} hasFiles={false} />
      <RemedyFields path={path} makers={fulfilment ? makersOf(transfer, fulfilment) : []} />
      <Form.Item name={[...path, 'uploads']} rules={[{ validator: checkUploads }]}>
        <PhotoFields drawings={drawings} uploads={uploads} onKeep={(kept) => photos.set({ drawings: kept })} />
      </Form.Item>
    </div>
  );
}
