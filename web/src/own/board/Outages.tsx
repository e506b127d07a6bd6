import { Alert } from 'antd';
import type { ReactNode } from 'react';
import type { BoardMachine } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import type { Board } from '../api';
import { InterruptButton } from '../remedies/InterruptButton';
import { runningOn } from '../remedies/lot';
import { StandInButton } from '../settings/StandIns';
import { byName } from './model';

function Outage({ row }: { row: BoardMachine }): ReactNode {
  const t = useT();
  const format = useFormat();
  const until = row.outage && format.dateTime(row.outage.endS);
  const { id, name } = row.machine!;
  const lot = runningOn(row);

  return (
    <Alert
      type="error"
      showIcon
      title={
        <div className="row">
          {t(`${name} is down.`, `${name} 已停机。`)}
          {until && t(` The plan counts on it again from ${until}.`, `暂按 ${until} 恢复排产。`)}
          <span className="own-buttons">
            <StandInButton machineId={id} />
            {lot && (
              <InterruptButton
                of={lot}
                label={t(`Move the rest of ${lot.reference}`, `转移 ${lot.reference} 的剩余件`)}
              />
            )}
          </span>
        </div>
      }
    />
  );
}

/** The machines that are down, each with the ways to move its work. */
export function Outages({ board }: { board: Board }): ReactNode {
  return byName(board.machines.filter(({ down }) => down)).map((row) => <Outage key={row.machine!.id} row={row} />);
}
