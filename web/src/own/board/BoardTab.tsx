import { Alert } from 'antd';
import type { ReactNode } from 'react';
import type { Span } from '../../gantt/model';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { PlantDisturbance } from '../../plant/common/PlantDisturbance';
import { Figures } from '../../ui/Figures';
import type { Board } from '../api';
import { BrokenPins, HeldOrders, LateOrders, OverdueVendors } from './Attention';
import { BoardChart } from './BoardChart';
import { BoardViews } from './BoardViews';
import { Outages } from './Outages';

interface Props {
  board: Board;
  bounds: Span;
  /** `board` is still that of the previous period. */
  isLoading: boolean;
  toolbar: ReactNode;
}

function FirstSteps({ hasMachines }: { hasMachines: boolean }): ReactNode {
  const t = useT();
  return (
    <div className="panel plant-empty">
      <h2>{t('Plan your own orders here', '在这里为自有订单排产')}</h2>
      <p>
        {t(
          'Choose Import to read the work orders that your ERP or Excel has, or Add an order to type one in.',
          '点击“导入”读取 ERP 或 Excel 中的工单，或点击“添加订单”手工录入。',
        )}
        {!hasMachines &&
          t(' Machines need only a name, and are created with the orders.', '设备只需名称，会随订单一并创建。')}
      </p>
      {t('It is free, and no other company sees your orders.', '排产不收费，其他企业看不到您的订单。')}
    </div>
  );
}

export function BoardTab({ board, bounds, isLoading, toolbar }: Props): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const { onTime = 0, late = 0, unplanned = 0, held = 0 } = board.totals ?? {};
  const [endS, hasMachines] = [board.window?.endS ?? bounds.end, board.machines.length > 0];
  return (
    <div className="stack own-board">
      {onTime + late + unplanned + held === 0 ? (
        <FirstSteps hasMachines={hasMachines} />
      ) : (
        <Figures
          figures={[
            { label: t('On time', '按期'), value: format.number(onTime) },
            { label: t('Late', '延期'), value: format.number(late), isAlarming: late > 0 },
            { label: t('Unplanned', '未排入'), value: format.number(unplanned), isAlarming: unplanned > 0 },
          ]}
        />
      )}
      {!isLoading && endS < bounds.end && (
        <Alert
          type="info"
          showIcon
          title={t(
            `This period has too many steps, so the chart stops at ${format.dateTime(endS)}. Choose a later first day to see the rest.`,
            `该范围内工序过多，仅显示到 ${format.dateTime(endS)}。如需查看之后的安排，请调整起始日期。`,
          )}
        />
      )}
      <Outages board={board} />
      {hasMachines && <BoardViews chart={<BoardChart board={board} bounds={bounds} toolbar={toolbar} />} />}
      <PlantDisturbance />
      <OverdueVendors board={board} />
      {board.brokenPins.length > 0 && <BrokenPins pins={board.brokenPins} />}
      {late + unplanned > 0 && <LateOrders board={board} total={late + unplanned} />}
      {held > 0 && <HeldOrders total={held} />}
    </div>
  );
}
