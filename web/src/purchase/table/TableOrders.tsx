import { DownloadOutlined, PaperClipOutlined } from '@ant-design/icons';
import { Alert, Button } from 'antd';
import { type ReactNode, useMemo, useState } from 'react';
import { useSearchParams } from 'react-router';
import { useT } from '../../i18n';
import { browserZone } from '../../lib/format';
import { useStore } from '../../lib/store';
import { objectionText } from '../../orders/form/DrawingFields';
import { DRAWING_TYPES, objectionTo } from '../../orders/form/uploads';
import { TABLE_TYPES } from '../../tables/files';
import { AddFiles, FileChip, TableFiles } from '../../tables/TableFiles';
import { TableReading } from '../../tables/TableReading';
import { useTable } from '../../tables/useTable';
import { FileDrop } from '../../ui/FileDrop';
import { drop, dropped } from './handover';
import { ImportedOrders } from './ImportedOrders';
import { ListView } from './ListView';
import { RecentLists } from './RecentLists';

function Files(): ReactNode {
  const [t, { tables, drawings }] = [useT(), useStore(dropped)];
  const refused = drawings.filter(objectionTo);
  return (
    <>
      <FileDrop
        multiple
        accept={[...TABLE_TYPES, ...DRAWING_TYPES].join(',')}
        title={t('Drop tables and drawings here, or browse', '拖入表格和图纸，或点击选择')}
        hint={
          tables.length > 0
            ? t('A new table replaces the present ones', '新表格将替换当前表格')
            : t(
                'Excel or CSV. Orders and routings may be separate files',
                'Excel 或 CSV，订单和工艺路线可以分成多个文件',
              )
        }
        onFiles={drop}
      />
      {tables.length + drawings.length > 0 && (
        <div className="row">
          <TableFiles files={tables} onChange={(tables) => dropped.set({ tables, drawings })} />
          {drawings.length > 0 && (
            <FileChip
              name={t(`Drawings (${drawings.length})`, `图纸（${drawings.length} 张）`)}
              icon={<PaperClipOutlined aria-hidden />}
              onRemove={() => dropped.set({ tables, drawings: [] })}
            />
          )}
          <AddFiles label={t('Add drawings', '添加图纸')} types={DRAWING_TYPES} onFiles={drop} />
        </div>
      )}
      {refused.length > 0 && (
        <Alert
          type="warning"
          showIcon
          title={t(
            `Files left out: ${refused.length}. A table must be Excel or CSV.`,
            `${refused.length} 个文件无法使用。表格须为 Excel 或 CSV 格式。`,
          )}
          description={refused.slice(0, 10).map((file) => (
            <div key={file.name}>
              {file.name}
              {t(': ', '：')}
              {objectionText(objectionTo(file)!, file, t)}
            </div>
          ))}
        />
      )}
    </>
  );
}

function Guide(): ReactNode {
  const t = useT();
  return (
    <section className="panel">
      <h2>{t('How it works', '使用方法')}</h2>
      <ol className="import-guide">
        <li>
          {t(
            'Use your own order list or the template, with one row per operation. Headers can be Chinese or English.',
            '可直接使用您现有的订单表或下载模板，每道工序一行，表头中英文均可。',
          )}
        </li>
        <li>
          {t(
            'Answer the questions about anything unclear, and check the times that were read. Drawings are matched by the part number in their names.',
            '确认无法确定的内容，并核对读取到的工时。图纸按文件名中的图号自动对应到订单。',
          )}
        </li>
        <li>
          {t(
            'The orders are planned together; check the promises and book. Importing again shows what has changed, and books nothing twice.',
            '所有订单统一排产，核对交期和价格后一键下单。再次导入会列出变更，不会重复下单。',
          )}
        </li>
      </ol>
    </section>
  );
}

/** A spreadsheet's orders, in place of the purchase's rows. */
export default function TableOrders(): ReactNode {
  const [t, files, [params, setParams]] = [useT(), useStore(dropped), useSearchParams()];
  const listId = params.get('list');
  const drawings = useMemo(() => files.drawings.filter((file) => !objectionTo(file)), [files.drawings]);
  // Without files while a list is shown, so that coming back compares the table with the new bookings.
  const table = useTable(
    'orders',
    { zone: browserZone },
    listId ? [] : files.tables,
    drawings.map(({ name }) => name),
  );
  const [skipped, setSkipped] = useState<ReadonlySet<string>>(new Set());
  const template = (ending: string, label: string): ReactNode => (
    <Button
      icon={<DownloadOutlined aria-hidden />}
      href={`/tables/templates/orders.${ending}?lang=${t.language}`}
      download
    >
      {label}
    </Button>
  );
  return (
    <div className="stack">
      {!listId && (
        <div className="row">
          <Button onClick={() => setParams({})}>{t('Back to single parts', '返回逐个添加')}</Button>
          {template('xlsx', t('Excel template', 'Excel 模板'))}
          {template('csv', t('CSV template', 'CSV 模板'))}
        </div>
      )}
      {listId ? (
        <ListView key={listId} listId={listId} onBack={() => setParams({ view: 'table' })} />
      ) : (
        <div className="stack">
          <Files />
          {files.tables.length > 0 && (
            <TableReading table={table}>
              {(preview) => (
                <ImportedOrders
                  name={files.tables.map(({ name }) => name).join(', ')}
                  table={table}
                  preview={preview}
                  drawings={drawings}
                  skipped={skipped}
                  setSkipped={setSkipped}
                  onPlanning={(list) => setParams({ view: 'table', list })}
                />
              )}
            </TableReading>
          )}
          <RecentLists />
          {files.tables.length === 0 && <Guide />}
        </div>
      )}
    </div>
  );
}
