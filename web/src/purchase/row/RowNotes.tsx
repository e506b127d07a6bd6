import { Alert, Button } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { isModel } from '../../inspect/files';
import { useFormat } from '../../lib/format';
import { LastPriceText } from '../../parts/LastPriceText';
import { useEditor } from '../context';
import { readRow } from '../model/reading';
import type { Row } from '../model/row';
import { AskAgain } from './AskAgain';

function Note({ text, children }: { text: ReactNode; children?: ReactNode }): ReactNode {
  return (
    <Alert
      role="note"
      type="warning"
      title={
        <div className="row">
          {text}
          {children}
        </div>
      }
    />
  );
}

/** Why a row that had a price has none now, and the way to get it back. */
function LostPrice({ row }: { row: Row }): ReactNode {
  const t = useT();
  const format = useFormat();
  const editor = useEditor();
  const { answerExpiredAtS, hasOutdatedEnquiry, lastPrice } = editor.storedRow(row) ?? {};
  const isRepeat = !!lastPrice && !readRow(row, editor.alliance, t).hasTimes;

  function reason(): ReactNode {
    if (isRepeat) return <LastPriceText price={lastPrice} />;
    if (hasOutdatedEnquiry)
      return t(
        'The enquiry does not cover this change. Undo it to get the answers back, or ask again.',
        '改动超出了原询价的范围。改回原样即可恢复报价，也可以重新询价。',
      );

    const time = answerExpiredAtS && format.dateTime(answerExpiredAtS);
    return time ? t(`The last answer expired on ${time}.`, `工厂的报价已于 ${time} 过期。`) : undefined;
  }

  const text = reason();
  return (
    text && (
      <Note text={text}>
        <AskAgain row={row} isRepeat={isRepeat} />
      </Note>
    )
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
      <LostPrice row={row} />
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
    </>
  );
}
