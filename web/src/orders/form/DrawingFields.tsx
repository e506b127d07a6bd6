import { CloseOutlined, PaperClipOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import { lazy, type ReactNode, Suspense } from 'react';
import { type Translate, useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { isModel, isProgram, needsUnpacking } from '../../inspect/files';
import { fileSize } from '../../lib/bytes';
import { FileDrop } from '../../ui/FileDrop';
import type { DraftDrawing } from './draft';
import { useDraftForm } from './Field';
import { DRAWINGS_MAX, type Objection, type Uploads } from './uploads';

const FileFindings = lazy(() => import('../../inspect/FileFindings'));

export function objectionText(objection: Objection, { name, size }: File, t: Translate, max = DRAWINGS_MAX): string {
  if (objection === 'type' && needsUnpacking(name))
    return t(
      'This file is compressed. Unpack it, and add the files inside.',
      '这是压缩文件，请先用解压软件打开，再上传其中的文件。',
    );
  return {
    type: t(
      'Not a drawing. Use a PDF, a CAD file, an image, an NC program, or a ZIP, 7z or RAR archive.',
      '不支持此格式，请上传 PDF、CAD 文件、图片、数控程序或 ZIP、7z、RAR 压缩包。',
    ),
    empty: t('The file is empty. Export it again.', '文件为空，请重新导出。'),
    size: t(`It has ${fileSize(size)}; the limit is 100 MB.`, `文件大小为 ${fileSize(size)}，不能超过 100 MB。`),
    count: t(`The limit is ${max} files. Remove one first.`, `最多 ${max} 个文件，请先删除一个。`),
  }[objection];
}

function FileLine({
  name,
  onRemove,
  children,
}: {
  name: string;
  onRemove: () => void;
  children: ReactNode;
}): ReactNode {
  const t = useT();
  return (
    <div className="file-line">
      <PaperClipOutlined aria-hidden />
      <div>
        <span>{name}</span> {children}
      </div>
      <Button
        type="text"
        size="small"
        icon={<CloseOutlined aria-hidden />}
        aria-label={t(`Remove ${name}`, `移除 ${name}`)}
        onClick={onRemove}
      />
    </div>
  );
}

interface Props {
  title: string;
  hint: string;
  accept?: string;
  drawings: DraftDrawing[];
  uploads: Uploads;
  onFiles(files: File[]): void;
  onChange(drawings: DraftDrawing[]): void;
}

/** The files that have arrived, are on their way or were refused. */
export function FileList({ drawings, uploads, onChange }: Pick<Props, 'drawings' | 'uploads' | 'onChange'>): ReactNode {
  const [t, server] = [useT(), useServerText()];
  return (
    <>
      {drawings.map((drawing) => (
        <FileLine
          key={drawing.sha256}
          name={drawing.name}
          onRemove={() => onChange(drawings.filter((other) => other !== drawing))}
        >
          <span className="muted figure">{fileSize(drawing.bytes)}</span>
        </FileLine>
      ))}
      {uploads.list.map((upload, index) => {
        const { file, failure, share } = upload;
        return (
          <FileLine key={index} name={file.name} onRemove={() => uploads.remove(upload)}>
            {failure ? (
              <div role="alert" className="wrong">
                {typeof failure === 'string' ? objectionText(failure, file, t, uploads.max) : server.problem(failure)}
              </div>
            ) : (
              <progress value={share} aria-label={t('Uploading', '正在上传')} />
            )}
          </FileLine>
        );
      })}
    </>
  );
}

/** A drop area with its files. */
export function FileFields({ drawings, uploads, onChange, ...drop }: Props): ReactNode {
  return (
    <div className="draft-fields">
      <FileDrop multiple {...drop} />
      <FileList drawings={drawings} uploads={uploads} onChange={onChange} />
    </div>
  );
}

export function DrawingFields(props: Pick<Props, 'uploads' | 'onFiles'>): ReactNode {
  const [t, { draft, change }] = [useT(), useDraftForm()];
  return (
    <>
      <FileFields
        {...props}
        title={t('Drop drawings here, or browse', '拖入图纸，或点击选择')}
        hint={t(
          'STEP fills in the size, and an NC program the time. Also PDF, CAD files, images or archives; up to 100 MB each',
          'STEP 自动填尺寸，数控程序自动算工时；也可传 PDF、CAD 文件、图片或压缩包，单个不超过 100 MB',
        )}
        drawings={draft.drawings}
        onChange={(drawings) => change({ drawings })}
      />
      <Suspense>
        {draft.drawings.some(({ name }) => isModel(name) || isProgram(name)) && (
          <FileFindings isUploading={props.uploads.isBusy} />
        )}
      </Suspense>
    </>
  );
}
