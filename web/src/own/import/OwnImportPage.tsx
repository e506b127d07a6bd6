import { DownloadOutlined } from '@ant-design/icons';
import { Alert, Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { useT } from '../../i18n';
import { usePlant } from '../../plant/plants/chosen';
import { afterDrop, TABLE_TYPES } from '../../tables/files';
import { LeftOut } from '../../tables/Problems';
import { TableFiles } from '../../tables/TableFiles';
import { TableReading } from '../../tables/TableReading';
import { useTable } from '../../tables/useTable';
import { FileDrop } from '../../ui/FileDrop';
import { Page } from '../../ui/Page';
import { Section } from '../../ui/Section';
import { ImportPreview } from './ImportPreview';

function Guide(): ReactNode {
  const t = useT();
  return (
    <Section title={t('How it works', '使用方法')}>
      <ol>
        <li>
          {t(
            'Drop the export of your ERP or MES as it is. Machines are created from the names in its routings.',
            '直接上传 ERP 或 MES 导出的表格，无需修改。工艺路线中的设备会自动创建。',
          )}
        </li>
        <li>
          {t(
            'Confirm once how it is read, then check the sample orders and the load.',
            '首次导入时确认各列含义，再核对示例订单和设备负荷。',
          )}
        </li>
        <li>
          {t(
            'Import the new export every day. Progress is updated, and your own changes and pool promises are kept.',
            '之后每天导入最新表格即可更新进度，手工调整和联盟任务的承诺不受影响。',
          )}
        </li>
      </ol>
    </Section>
  );
}

export function OwnImportPage(): ReactNode {
  const [t, plant] = [useT(), usePlant()];
  const [files, setFiles] = useState<File[]>([]);
  const [outcome, setOutcome] = useState<'imported' | 'unsaved'>();
  const table = useTable('own', { plant: plant.id, zone: plant.timeZone }, files);
  const choose = (next: File[]): void => {
    setOutcome(undefined);
    setFiles(next);
  };
  const conclude = (): void =>
    void table.saveMapping().then(
      () => setOutcome('imported'),
      () => setOutcome('unsaved'),
    );
  return (
    <Page
      title={t('Import work orders', '导入工单')}
      hint={t('Turn your own export into the plan.', '上传本厂的工单表，直接生成排产计划。')}
      actions={
        <Button icon={<DownloadOutlined aria-hidden />} href={`/tables/templates/own.xlsx?lang=${t.language}`} download>
          {t('Excel template', 'Excel 模板')}
        </Button>
      }
    >
      <div className="stack">
        <FileDrop
          multiple
          accept={TABLE_TYPES.join(',')}
          title={t('Drop tables here, or browse', '拖入表格，或点击选择')}
          hint={t(
            'Excel or CSV. Orders, routings and bills of materials may be separate files',
            'Excel 或 CSV，工单、工艺路线和 BOM 可以分成多个文件',
          )}
          onFiles={(dropped) => choose(afterDrop(files, dropped))}
        />
        {outcome ? (
          <>
            <Alert
              showIcon
              type={outcome === 'imported' ? 'success' : 'warning'}
              title={
                outcome === 'imported'
                  ? t('The orders are imported.', '工单已导入。')
                  : t(
                      'The orders are imported, but your answers could not be saved.',
                      '工单已导入，但对应关系未能保存。',
                    )
              }
              description={<Link to="/planning">{t('Open the planning board', '查看排产')}</Link>}
              action={outcome === 'unsaved' && <Button onClick={conclude}>{t('Save again', '重新保存')}</Button>}
            />
            {table.query.data && <LeftOut preview={table.query.data} />}
          </>
        ) : files.length === 0 ? (
          <Guide />
        ) : (
          <>
            <div className="row">
              <TableFiles files={files} onChange={choose} />
            </div>
            <TableReading table={table}>
              {({ own }) =>
                own?.change && <ImportPreview change={own.change} examples={own.examples} onApplied={conclude} />
              }
            </TableReading>
          </>
        )}
      </div>
    </Page>
  );
}
