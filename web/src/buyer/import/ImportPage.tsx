import { DownloadOutlined } from '@ant-design/icons';
import { useQuery } from '@tanstack/react-query';
import { Alert, Button, Table, type TableColumnsType } from 'antd';
import type { ReactNode } from 'react';
import { postFile } from '../../api/http';
import { type Problem, type TablePreview, TablePreviewSchema } from '../../gen/millpool/web/v1/web_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { browserZone } from '../../lib/format';
import { useStore } from '../../lib/store';
import { FileDrop } from '../../ui/FileDrop';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { droppedTable, dropTable, TABLE_TYPES } from './handover';
import { ImportedOrders } from './ImportedOrders';

const BYTES_MAX = 20 * 2 ** 20;

function Problems({ preview: { problems, problemCount } }: { preview: TablePreview }): ReactNode {
  const [t, server] = [useT(), useServerText()];
  const place = ({ sheet, row, column, header }: Problem): string =>
    [sheet, row && t(`row ${row}`, `第 ${row} 行`), column && t(`column ${column}`, `${column} 列`), header]
      .filter(Boolean)
      .join(' · ');
  const columns: TableColumnsType<Problem> = [
    { title: t('Where', '位置'), width: '32%', render: (_, problem) => place(problem) || t('Whole file', '整个文件') },
    { title: t('What to correct', '问题'), render: (_, { message }) => server.text(message) },
  ];
  return (
    <section className="panel stack">
      <Alert
        type="error"
        showIcon
        title={t(`Problems found: ${problemCount}. Nothing was booked.`, `发现 ${problemCount} 处问题，尚未下单。`)}
        description={t('Correct them in your spreadsheet, and drop it here again.', '请在表格中更正后重新上传。')}
      />
      <Table
        size="middle"
        columns={columns}
        dataSource={problems.map((problem, key) => ({ ...problem, key }))}
        pagination={{ pageSize: 50, hideOnSinglePage: true, showSizeChanger: false }}
      />
    </section>
  );
}

function Preview({ file, drop }: { file: File; drop: number }): ReactNode {
  const [t, server] = [useT(), useServerText()];
  const isTooLarge = file.size > BYTES_MAX;
  const query = useQuery({
    queryKey: ['order-table', drop],
    queryFn: () => postFile(TablePreviewSchema, `/tables/orders?zone=${encodeURIComponent(browserZone)}`, file),
    enabled: !isTooLarge,
    staleTime: 'static',
    gcTime: 0,
  });
  if (isTooLarge)
    return (
      <Alert
        type="error"
        showIcon
        title={t(
          'The file is over 20 MB. Split it, or remove its pictures.',
          '文件超过 20 MB，请拆分或删除其中的图片。',
        )}
      />
    );
  return (
    <Loaded query={query}>
      {(preview) => (
        <>
          {preview.problemCount > 0 ? <Problems preview={preview} /> : <ImportedOrders orders={preview.orders} />}
          {preview.notes.length > 0 && (
            <Alert
              role="note"
              type="info"
              showIcon
              title={t('How the file was read', '读取说明')}
              description={preview.notes.map((note) => (
                <div key={note}>{server.text(note)}</div>
              ))}
            />
          )}
        </>
      )}
    </Loaded>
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
            'Drop the file here. Every order gets a quote, and mistakes are listed by cell.',
            '上传后逐单报价；如有错误，会指出具体的单元格。',
          )}
        </li>
        <li>
          {t(
            'Select the orders and book. Importing the same file again never books an order twice.',
            '勾选后一键下单。重复导入同一文件不会重复下单。',
          )}
        </li>
      </ol>
    </section>
  );
}

export default function ImportPage(): ReactNode {
  const [t, dropped] = [useT(), useStore(droppedTable)];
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
    <Page
      title={t('Import orders', '批量导入')}
      hint={t('Quote and book a whole spreadsheet at once.', '上传订单表格，一次完成报价和下单。')}
      actions={
        <>
          {template('xlsx', t('Excel template', 'Excel 模板'))}
          {template('csv', t('CSV template', 'CSV 模板'))}
        </>
      }
    >
      <div className="stack">
        <FileDrop
          accept={TABLE_TYPES.join(',')}
          title={dropped?.file.name ?? t('Drop a spreadsheet here, or browse', '拖入表格，或点击选择')}
          hint={
            dropped
              ? t('Drop another file to replace it', '可拖入其他文件替换')
              : t('Excel or CSV, up to 2,000 orders', 'Excel 或 CSV，最多 2000 个订单')
          }
          onFiles={([file]) => file && dropTable(file)}
        />
        {dropped ? <Preview key={dropped.key} file={dropped.file} drop={dropped.key} /> : <Guide />}
      </div>
    </Page>
  );
}
