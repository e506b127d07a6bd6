import { DownloadOutlined } from '@ant-design/icons';
import { Alert, Button } from 'antd';
import type { ReactNode } from 'react';
import type { Problem, TablePreview } from '../gen/millpool/web/v1/web_pb';
import { type Translate, useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { saveFile } from '../lib/download';
import { PlainTable } from '../ui/PlainTable';
import type { Table } from './useTable';

export function placeOf({ sheet, row, column, header }: Partial<Problem>, t: Translate): string {
  return [sheet, row && t(`row ${row}`, `第 ${row} 行`), column && t(`column ${column}`, `${column} 列`), header]
    .filter(Boolean)
    .join(' · ');
}

function ProblemTable({ problems }: { problems: Problem[] }): ReactNode {
  const [t, server] = [useT(), useServerText()];
  return (
    <PlainTable
      label={t('Problems', '问题列表')}
      rows={problems}
      columns={[
        { title: t('Where', '位置'), cell: (problem) => placeOf(problem, t) || t('Whole file', '整个文件') },
        { title: t('What to correct', '问题及修改方法'), cell: ({ message, typed }) => server.text(message, typed) },
      ]}
    />
  );
}

function DownloadFaulty({ preview: { faultyWorkbook } }: { preview: TablePreview }): ReactNode {
  const t = useT();
  const download = (): void => {
    saveFile(t('orders-to-correct.xlsx', '待更正的订单.xlsx'), new Blob([new Uint8Array(faultyWorkbook)]));
  };
  return (
    <Button icon={<DownloadOutlined aria-hidden />} disabled={faultyWorkbook.length === 0} onClick={download}>
      {t('Download their rows', '下载问题订单')}
    </Button>
  );
}

/** The orders that the import goes on without. */
export function LeftOut({ preview }: { preview: TablePreview }): ReactNode {
  const [t, { leftOut, faultyOrders }] = [useT(), preview];
  if (leftOut.length === 0) return null;
  return (
    <section className="panel stack">
      <Alert
        type="warning"
        showIcon
        title={t(`Orders left out: ${faultyOrders}`, `${faultyOrders} 张订单有问题，本次不导入`)}
        description={t(
          'Download their rows, correct them, and import that file afterwards.',
          '请下载这些订单，按每行旁的说明更正后再导入。',
        )}
      />
      <div>
        <DownloadFaulty preview={preview} />
      </div>
      <details className="table-notes">
        <summary>{t('Show the problems', '查看问题')}</summary>
        <ProblemTable problems={leftOut} />
      </details>
    </section>
  );
}

/** What must be corrected in the files. Questions are asked in the mapping form instead. */
export function Problems({ table, preview }: { table: Table; preview: TablePreview }): ReactNode {
  const t = useT();
  const problems = preview.problems.filter(({ question }) => !question);
  if (problems.length === 0) return null;
  const count = preview.problemCount - preview.problems.length + problems.length;
  return (
    <section className="panel stack">
      <Alert
        type="error"
        showIcon
        title={t(`Problems found: ${count}. Nothing was imported.`, `发现 ${count} 处问题，未导入任何数据。`)}
        description={t(
          'Correct the file and choose it again. If a column was misread, change the mapping.',
          '请在表格中更正后重新上传；如果是某列识别有误，请调整对应关系。',
        )}
      />
      {preview.faultyOrders > 0 && (
        <div className="row">
          {!table.skipsErrors && preview.leftOut.length === 0 && (
            <Button onClick={table.skipErrors}>
              {t(
                `Leave out the orders concerned (${preview.faultyOrders})`,
                `跳过这 ${preview.faultyOrders} 张订单，导入其余订单`,
              )}
            </Button>
          )}
          <DownloadFaulty preview={preview} />
        </div>
      )}
      <ProblemTable problems={problems} />
    </section>
  );
}
