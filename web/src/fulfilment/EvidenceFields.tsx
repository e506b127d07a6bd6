/** The words and photos that go with a step. */

import { create } from '@bufbuild/protobuf';
import { Button, Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { type Drawing, DrawingSchema } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import type { DraftDrawing } from '../orders/form/draft';
import { FileFields } from '../orders/form/DrawingFields';
import type { useUploads } from '../orders/form/uploads';
import type { Step } from './steps';

export const FILES_MAX = 6;
const TEXT_MAX = 500;

interface TextProps {
  name: string | (string | number)[];
  step: Step;
  hasFiles: boolean;
}

export function TextField({ name, step: { text, reasons }, hasFiles }: TextProps): ReactNode {
  const [t, form] = [useT(), Form.useFormInstance()];
  if (!text) return null;
  const label = {
    reason: t('Reason', '原因'),
    message: t('Message', '留言'),
    note: t('Note (optional)', '备注（选填）'),
  }[text];
  const required = text === 'reason' || (text === 'message' && !hasFiles);
  const rules = [
    { required, whitespace: required, message: t('Fill this in.', '请填写此项。') },
    { max: TEXT_MAX, message: t(`Use at most ${TEXT_MAX} characters.`, `最多 ${TEXT_MAX} 个字。`) },
  ];
  return (
    <>
      <Form.Item name={name} label={label} rules={rules}>
        <Input.TextArea rows={2} />
      </Form.Item>
      {reasons && (
        <div className="row">
          {reasons.map((value) => (
            <Button key={value} onClick={() => form.setFields([{ name, value, errors: [] }])}>
              {value}
            </Button>
          ))}
        </div>
      )}
    </>
  );
}

interface PhotoProps {
  drawings: DraftDrawing[];
  uploads: ReturnType<typeof useUploads>;
  onKeep(kept: DraftDrawing[]): void;
}

export function PhotoFields({ drawings, uploads, onKeep }: PhotoProps): ReactNode {
  const t = useT();
  return (
    <FileFields
      title={t('Add photos or a report', '添加照片或报告')}
      hint={t(`Up to ${FILES_MAX} images or PDFs`, `图片或 PDF，最多 ${FILES_MAX} 个`)}
      accept="image/*,.pdf"
      drawings={drawings}
      uploads={uploads}
      onFiles={uploads.add}
      onChange={onKeep}
    />
  );
}

export function filesOf(drawings: DraftDrawing[]): Drawing[] {
  return drawings.map((file) => create(DrawingSchema, { ...file, bytes: BigInt(file.bytes) }));
}
