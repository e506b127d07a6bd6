import { Alert, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { useT } from '../../i18n';
import { FileDrop } from '../../ui/FileDrop';
import { Download } from '../Download';
import { CHECKPOINT_BYTES_MAX, readCheckpoint } from './checkpoint';

/** Exports a statement with the proofs that lead from a checkpoint that the user kept. */
export function ExportDialog({ query, onClose }: { query: Record<string, string>; onClose: () => void }): ReactNode {
  const t = useT();
  const [kept, setKept] = useState<{ name: string; size?: bigint }>();
  async function read([file]: File[]): Promise<void> {
    if (!file) return;
    const text = await file
      .slice(0, CHECKPOINT_BYTES_MAX)
      .text()
      .catch(() => '');
    setKept({ name: file.name, size: readCheckpoint(text)?.size });
  }
  const { name, size } = kept ?? {};
  const outcome =
    size === undefined
      ? t(
          `${name} is not a checkpoint. Choose the text file that you saved earlier.`,
          `${name} 不是检查点文件，请选择此前保存的文本文件。`,
        )
      : t(`${name} covers ${size} records.`, `${name} 涵盖 ${size} 条记录。`);
  return (
    <Modal open title={t('Verifiable export', '可验证导出')} footer={null} onCancel={onClose}>
      <p>
        {t(
          'It lets you check, without the server, that no line was altered, dropped or reordered. It reveals nothing of other companies’ business.',
          '无需连接服务器，即可验证明细未被篡改、删除或调换顺序；文件不会泄露其他企业的业务。',
        )}
      </p>
      <ol className="billing-steps">
        <li>
          <p>
            {t(
              'Choose a checkpoint that you kept. If you have none, save today’s first.',
              '选择此前保存的检查点；如果还没有，请先保存当前检查点。',
            )}
          </p>
          <div className="stack">
            <FileDrop
              title={t('Kept checkpoint', '已保存的检查点')}
              hint={t('The file stays on your computer.', '文件不会上传。')}
              onFiles={(files) => void read(files)}
            />
            {kept && <Alert showIcon type={size === undefined ? 'error' : 'info'} title={outcome} />}
            <div>
              <Download file="checkpoint.txt">{t('Save checkpoint', '保存检查点')}</Download>
            </div>
          </div>
        </li>
        <li>
          <Download file="statement.json" query={size ? { ...query, since: `${size}` } : query}>
            {t('Download with proofs', '下载对账单及证明')}
          </Download>
        </li>
        <li>
          <p>
            {t(
              'Run this with the two files, or give them to your auditor:',
              '用这两个文件运行以下命令，或交给审计人员验证：',
            )}
          </p>
          <code className="billing-code">millpool audit verify STATEMENT.json --checkpoint CHECKPOINT.txt</code>
        </li>
      </ol>
    </Modal>
  );
}
