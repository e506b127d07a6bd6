import { PrinterOutlined } from '@ant-design/icons';
import { Alert, Button, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { useParam } from '../../lib/useParam';
import { addDays, isDate, midnight, wallDate } from '../../plant/common/time';
import { usePlant } from '../../plant/plants/chosen';
import { Loaded, Loading } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { type Board, useBoard } from '../api';
import { byName } from '../board/model';
import { MachineSelect } from '../form/MachineSelect';
import { MachineSheet, workOf } from './MachineSheet';
import './sheets.css';

interface Props {
  board: Board;
  date: string;
  /** The end of that day. */
  endS: number;
  /** Empty for all. */
  machineId: string;
}

function Sheets({ board, date, endS, machineId }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const rows = byName(board.machines).filter(({ machine }) => !machineId || machine!.id === machineId);
  const busy = rows.filter((row) => workOf(row).length > 0);
  const idle = rows.filter((row) => !busy.includes(row)).map(({ machine }) => machine!.name);

  const cutAt = board.window!.endS < endS ? format.time(board.window!.endS) : undefined;
  const warning =
    cutAt &&
    t(
      `The day has too many steps. Work after ${cutAt} is missing here; see Work.`,
      `当天工序过多，${cutAt} 之后的任务未列出，请在“任务”页查看。`,
    );

  return (
    <>
      {warning && <Alert className="no-print plant-impact" type="warning" showIcon title={warning} />}
      {idle.length > 0 && (
        <p className="no-print muted">
          {t('No work, and so no sheet: ', '以下设备没有任务，不打印：') + idle.join(t(', ', '、'))}
        </p>
      )}
      {busy.map((row) => (
        <MachineSheet key={row.machine!.id} row={row} date={date} board={board} warning={warning} />
      ))}
    </>
  );
}

/** A day's work on paper, with a new A4 page for each machine. */
export default function SheetsPage(): ReactNode {
  const t = useT();
  const { id, timeZone } = usePlant();
  const [machineId, setMachineId] = useParam('machine');
  const [typed, setTyped] = useState<string>();

  const today = wallDate(useNow(30_000), timeZone);
  const date = isDate(typed) && typed > today ? typed : today;
  const endS = midnight(addDays(date, 1), timeZone);
  const query = useBoard(id, midnight(date, timeZone), endS);

  const actions = (
    <>
      <Input
        type="date"
        aria-label={t('Date', '日期')}
        min={today}
        max="2199-12-31"
        value={typed ?? today}
        onChange={({ target }) => setTyped(target.value)}
        onBlur={() => setTyped(date > today ? date : undefined)}
      />
      <MachineSelect
        allowClear
        aria-label={t('Machine', '设备')}
        placeholder={t('All machines', '全部设备')}
        value={machineId || undefined}
        onChange={setMachineId}
      />
      <Button
        type="primary"
        icon={<PrinterOutlined aria-hidden />}
        disabled={!query.data || query.isPlaceholderData}
        onClick={() => window.print()}
      >
        {t('Print', '打印')}
      </Button>
    </>
  );

  return (
    <div className="day-sheets">
      <Page title={t('Machine sheets', '派工单')} actions={actions}>
        {query.isPlaceholderData ? (
          <Loading />
        ) : (
          <Loaded query={query}>
            {(board) => <Sheets board={board} date={date} endS={endS} machineId={machineId} />}
          </Loaded>
        )}
      </Page>
    </div>
  );
}
