import { useMutation } from '@tanstack/react-query';
import { Alert } from 'antd';
import { type ReactNode, useState } from 'react';
import { postFile } from '../../api/http';
import { problemOf } from '../../api/problem';
import { type Problem, type TablePreview, TablePreviewSchema } from '../../gen/millpool/web/v1/web_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { FileDrop } from '../../ui/FileDrop';
import { Loading } from '../../ui/Loaded';
import { PlainTable } from '../../ui/PlainTable';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { usePlant } from '../plants/chosen';
import { Dialog } from './Dialog';

const FILE_BYTES_MAX = 20 << 20;

function Problems({ table }: { table: TablePreview }): ReactNode {
  const [t, server] = [useT(), useServerText()];
  const count = table.problemCount;
  const sheet = { title: t('Sheet', '工作表'), cell: (problem: Problem) => problem.sheet };
  return (
    <>
      <Alert
        type="error"
        showIcon
        title={t(
          `${count} ${count === 1 ? 'problem' : 'problems'} found. Nothing was imported. Correct the file and choose it again.`,
          `发现 ${count} 处问题，未导入任何数据。请修改表格后重新选择文件。`,
        )}
      />
      <PlainTable
        label={t('Problems', '问题列表')}
        rows={table.problems}
        columns={[
          ...(table.problems.some((problem) => problem.sheet) ? [sheet] : []),
          { title: t('Row', '行'), cell: ({ row }) => row || '–' },
          { title: t('Column', '列'), cell: ({ column, header }) => `${column} ${header}`.trim() || '–' },
          { title: t('What to correct', '问题及修改方法'), cell: ({ message }) => server.text(message) },
        ]}
      />
    </>
  );
}

function Notes({ notes }: { notes: string[] }): ReactNode {
  const [t, server] = [useT(), useServerText()];
  if (notes.length === 0) return null;
  return (
    <details className="plant-notes" open={notes.length <= 3}>
      <summary>{t(`Defaults and notes (${notes.length})`, `默认值与说明（${notes.length}）`)}</summary>
      <ul>
        {notes.map((note) => (
          <li key={note}>{server.text(note)}</li>
        ))}
      </ul>
    </details>
  );
}

interface Props {
  title: string;
  kind: 'machines' | 'calendar';
  onClose(): void;
  /** The preview and the confirmation of a table without problems. */
  children(table: TablePreview, notes: ReactNode): ReactNode;
}

/** Has the server read a spreadsheet, and shows its problems. Choosing a file changes nothing. */
export function ImportDialog({ title, kind, onClose, children }: Props): ReactNode {
  const [t, plant] = [useT(), usePlant()];
  const [file, setFile] = useState<File>();
  const read = useMutation({
    mutationFn: (chosen: File) => postFile(TablePreviewSchema, `/tables/${kind}?plant=${plant.id}`, chosen),
    networkMode: 'always',
  });
  const choose = ([chosen]: File[]): void => {
    if (!chosen) return;
    setFile(chosen);
    if (chosen.size > FILE_BYTES_MAX) read.reset();
    else read.mutate(chosen);
  };
  const table = read.data;
  return (
    <Dialog title={title} width={820} onClose={onClose}>
      <div className="stack">
        <FileDrop
          title={file?.name ?? t('Choose a file, or drop it here', '点击选择文件，或拖到此处')}
          hint={
            file
              ? t('Click to choose another file.', '点击可重新选择文件。')
              : t('Excel or CSV, with English or Chinese headers.', '支持 Excel 和 CSV，表头中英文均可。')
          }
          accept=".xlsx,.xls,.csv,.tsv,.txt"
          onFiles={choose}
        />
        {!table && (
          <div>
            {t('Use your own table, or start from the ', '可直接使用现有表格，也可')}
            <a href={`/tables/templates/${kind}.xlsx?lang=${t.language}`} download>
              {t('template', '下载模板')}
            </a>
            {t('. You see a preview before anything changes.', '填写。预览确认后才会生效。')}
          </div>
        )}
        {file && file.size > FILE_BYTES_MAX && (
          <Alert
            type="error"
            showIcon
            title={t(
              'The file is larger than 20 MB. Remove pictures and other sheets, or save it as CSV.',
              '文件超过 20 MB。请删除图片和无关工作表，或另存为 CSV。',
            )}
          />
        )}
        {read.isPending && <Loading />}
        {read.error && <ProblemAlert problem={problemOf(read.error)} />}
        {table &&
          (table.problemCount > 0 ? <Problems table={table} /> : children(table, <Notes notes={table.notes} />))}
      </div>
    </Dialog>
  );
}
