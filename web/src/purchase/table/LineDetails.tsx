import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import type { Order } from '../../gen/millpool/v1/booking_pb';
import { Handover } from '../../gen/millpool/v1/fulfilment_terms_pb';
import type { StepRow } from '../../gen/millpool/web/v1/web_pb';
import { type Translate, useT } from '../../i18n';
import { type Format, useFormat } from '../../lib/format';
import { partName } from '../../parts/name';
import { stockText } from '../../orders/stock';
import { placeOf } from '../../tables/Problems';
import { PlainTable } from '../../ui/PlainTable';
import type { Line } from './lines';

type Property = [label: string, show?: (order: Order) => string];

/** By the keys of `OrderRow.differences`. An empty text means that the order has no such value. */
function properties(t: Translate, format: Format): Record<string, Property> {
  const time = (seconds: bigint): string => (seconds ? format.dateTime(seconds) : '');
  return {
    part: [t('Part number', '图号'), ({ details }) => partName(details)],
    quantity: [t('Quantity', '数量'), ({ quantity }) => format.number(quantity)],
    material: [t('Material', '材料'), ({ material }) => material],
    'material supply': [
      t('Material from', '供料方式'),
      ({ supplies }) => (supplies?.material ? t('The plant', '包工包料') : t('You', '来料加工')),
    ],
    handover: [
      t('Delivery', '交货方式'),
      ({ supplies, options }) => {
        if (options?.handover === Handover.COLLECT) return t('You collect', '自提');
        return supplies?.delivery ? t('Included', '含送货') : t('Not included', '不含送货');
      },
    ],
    size: [t('Stock', '毛坯尺寸'), stockText],
    mass: [t('Mass each', '单重'), ({ massG }) => `${format.number(Number(massG) / 1000, 3)} kg`],
    route: [t('Route or times', '工艺路线或工时')],
    release: [t('Material ready', '来料日期'), ({ releaseS }) => time(releaseS)],
    'due date': [t('Due date', '期望交期'), ({ dueS }) => time(dueS)],
    deadline: [t('Latest acceptable date', '最迟交期'), ({ deadlineS }) => time(deadlineS)],
    budget: [t('Budget', '预算'), ({ budgetFen }) => (budgetFen ? format.money(budgetFen) : '')],
    'excluded plants': [t('Excluded plants', '排除的工厂'), ({ excludedPlants }) => excludedPlants.join(', ')],
  };
}

/** How a line differs from its booking. */
export function Differences({ line: { row, booking, drawings } }: { line: Line }): ReactNode {
  const t = useT();
  const known = properties(t, useFormat());
  const texts = row.differences.map((key) => {
    const [label, show] = known[key] ?? [key];
    return show && booking
      ? `${label} ${show(booking.order!) || '–'} → ${show(row.amended ?? row.order!) || '–'}`
      : label;
  });
  if (drawings.length > 0) texts.push(t(`New drawings: ${drawings.length}`, `新增图纸 ${drawings.length} 张`));
  return texts.map((text) => (
    <div key={text} className="import-warning">
      {text}
    </div>
  ));
}

export function workS(steps: StepRow[]): number {
  return steps.reduce((sum, { totalS }) => sum + Number(totalS), 0);
}

/** The values that were read for a line, with each step's times in minutes, as process cards have them. */
export function LineDetails({ line: { row } }: { line: Line }): ReactNode {
  const [t, format, names] = [useT(), useFormat(), useCatalogue()];
  const facts = Object.values(properties(t, format)).map(
    ([label, show]) => show?.(row.order!) && `${label} ${show(row.order!)}`,
  );
  const minutes = (seconds: number): string => (seconds ? format.number(seconds / 60, 3) : '–');
  const described = ({ name, classId, runSPerLot, waitS }: StepRow): ReactNode => (
    <>
      {name}
      <div className="small-print">
        {classId ? names.className(classId) : t('Outside or manual step, not priced', '外协或手工工序，不计价')}
        {runSPerLot > 0 && ` · ${t('per lot', '整批')} ${format.duration(runSPerLot)}`}
        {waitS > 0 && ` · ${t('wait', '等待')} ${format.duration(waitS)}`}
      </div>
    </>
  );
  return (
    <div className="line-details">
      <div className="muted">
        {[placeOf({ sheet: row.sheet, row: row.row }, t), ...facts].filter(Boolean).join(' · ')}
      </div>
      {workS(row.steps) > 0 && (
        <PlainTable
          label={t('Steps as read', '读取到的工序')}
          rows={row.steps}
          columns={[
            { title: t('Step (minutes)', '工序（分钟）'), cell: described, total: () => t('Total', '合计') },
            { title: t('Setup', '调机'), cell: ({ setupS }) => minutes(setupS), isFigure: true },
            {
              title: t('Per piece', '单件'),
              cell: ({ runMsPerPiece }) => minutes(runMsPerPiece / 1000),
              isFigure: true,
            },
            {
              title: t('Total', '合计'),
              cell: (step) => minutes(workS([step])),
              total: (steps) => minutes(workS(steps)),
              isFigure: true,
            },
          ]}
        />
      )}
    </div>
  );
}
