import { Alert, Button } from 'antd';
import { lazy, type ReactNode } from 'react';
import { useT } from '../../i18n';
import { isModel } from '../../inspect/files';
import { useFormat } from '../../lib/format';
import { useOpenDialog } from '../../ui/DialogHost';
import { useEditor } from '../context';
import { readRow } from '../model/reading';
import type { Row } from '../model/row';

const AskDialog = lazy(() => import('../AskDialog'));

function Note({ text, children }: { text: string; children?: ReactNode }): ReactNode {
  return <Alert role="note" type="warning" title={text} description={children} />;
}

function Expired({ row }: { row: Row }): ReactNode {
  const t = useT();
  const format = useFormat();
  const editor = useEditor();
  const open = useOpenDialog();
  const expiredAtS = editor.storedRow(row)?.answerExpiredAtS;
  if (!expiredAtS) return null;

  const time = format.dateTime(expiredAtS);
  const { isAskable } = readRow(row, editor.alliance, t);
  return (
    <Note text={t(`The last answer expired on ${time}.`, `工厂的报价已于 ${time} 过期。`)}>
      <div className="row">
        <Button disabled={!isAskable} onClick={() => open((close) => <AskDialog keys={[row.key]} onClose={close} />)}>
          {t('Ask again', '重新询价')}
        </Button>
        {!isAskable && t('First correct the fields above.', '请先更正上方的内容。')}
      </div>
    </Note>
  );
}

/** What a buyer could overlook about a row that is not with plants. */
export default function RowNotes({ row }: { row: Row }): ReactNode {
  const t = useT();
  const editor = useEditor();
  const namesake = editor.sentNamesakeOf(row);
  const [first, second] = row.draft.drawings.filter(({ name }) => isModel(name));

  return (
    <>
      <Expired row={row} />
      {namesake && (
        <Note
          text={t(
            'Plants were asked about a part of this name. If these files belong to it, move them there and ask again.',
            '同名零件已发出询价。如果这些文件属于该零件，请并入后重新询价。',
          )}
        >
          <Button disabled={editor.uploadsOf(row.key).isBusy} onClick={() => editor.mergeInto(namesake, row)}>
            {t('Move the files to that part', '并入该零件')}
          </Button>
        </Note>
      )}
      {first && second && (
        <Note
          text={t(
            `This row is priced as one part, from ${first.name}. If ${second.name} is another part, give it its own row.`,
            `本行只按 ${first.name} 一个零件计价。如果 ${second.name} 是另一个零件，请单独添加。`,
          )}
        />
      )}
      {editor.storedRow(row)?.hasOutdatedEnquiry && (
        <Note
          text={t(
            'The part or its quantity has changed since you asked. Undo the change to get the enquiry and its answers back, or ask again.',
            '询价后零件或数量有改动，原询价和报价不再适用。改回原样即可恢复，也可以重新询价。',
          )}
        />
      )}
    </>
  );
}
