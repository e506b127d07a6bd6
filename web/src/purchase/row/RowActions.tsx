import { Button } from 'antd';
import { lazy, type ReactNode, useState } from 'react';
import { useT } from '../../i18n';
import { useOpenDialog } from '../../ui/DialogHost';
import { useRowEditor } from '../context';
import { isUntouched, type Row } from '../model/row';

const AskDialog = lazy(() => import('../AskDialog'));
const CloseDialog = lazy(() => import('../../enquiries/CloseDialog'));

export function RemoveButton({ row }: { row: Row }): ReactNode {
  const t = useT();
  const editor = useRowEditor(row.key);
  const [isAsking, setAsking] = useState(false);

  return (
    <Button
      size="small"
      danger={isAsking}
      onBlur={() => setAsking(false)}
      onClick={() => (isAsking || isUntouched(row) ? editor.remove(row) : setAsking(true))}
    >
      {isAsking ? t('Remove for good', '确认移除') : t('Remove part', '移除')}
    </Button>
  );
}

interface Props {
  row: Row;
  isChanging: boolean;
  onChanging: (isChanging: boolean) => void;
}

/** What the buyer can do with an unbooked row that plants have. */
export function SentActions({ row, isChanging, onChanging }: Props): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  const { enquiries } = useRowEditor(row.key).storedRow(row)!;

  return (
    <div className="row">
      <Button size="small" onClick={() => onChanging(!isChanging)}>
        {isChanging ? t('Done', '完成') : t('Change', '修改')}
      </Button>
      <Button size="small" onClick={() => open((close) => <AskDialog keys={[row.key]} onClose={close} />)}>
        {t('Ask more plants', '追加询价')}
      </Button>
      <Button size="small" onClick={() => open((close) => <CloseDialog enquiries={enquiries} onClose={close} />)}>
        {t('Close the enquiry', '关闭询价')}
      </Button>
      <RemoveButton row={row} />
    </div>
  );
}
