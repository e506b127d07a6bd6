import type { ReactNode } from 'react';
import { classId, useCatalogue } from '../../api/catalogue';
import { type Assignment, type Operation, OperationState, type Order } from '../../gen/millpool/v1/booking_pb';
import type { Stop } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { countSourceText } from '../../orders/countSource';
import { type Column, PlainTable } from '../../ui/PlainTable';
import { period } from '../common/period';

interface Step {
  number?: number;
  name: string;
  place: string;
  time: string;
  needs?: string;
}

interface RouteProps {
  order: Order;
  own: Assignment[];
  /** The stops before and after this plant, by operation. */
  neighbours: Record<number, Stop | undefined>;
}

/** The whole route, with its outside steps. */
export function RouteTable({ order, own, neighbours }: RouteProps): ReactNode {
  const [t, format, names] = [useT(), useFormat(), useCatalogue()];
  const wait = (name: string, seconds: number): Step[] => {
    if (!name && seconds === 0) return [];
    const [title, place] = name
      ? [names.outsideStepName(name), t('Outside step', '外协工序')]
      : [t('Wait', '等待'), '–'];
    return [{ name: title, place, time: format.duration(seconds) }];
  };
  const machining = (operation: Operation, index: number): Step => {
    const { setupS, runSPerLot, toleranceUm, axesMin, setupFamily, certificates } = operation;
    const pieceS = operation.runMsPerPiece / 1000 || operation.runSPerPiece;
    const piece = pieceS % 60 === 0 ? format.duration(pieceS) : `${format.number(pieceS, 3)} ${t('s', '秒')}`;
    const times = [
      setupS && t(`setup ${format.duration(setupS)}`, `调机 ${format.duration(setupS)}`),
      pieceS && t(`${piece} per piece`, `单件 ${piece}`),
      runSPerLot && t(`${format.duration(runSPerLot)} per lot`, `每批 ${format.duration(runSPerLot)}`),
    ];
    const needs = [
      toleranceUm && t(`tolerance ${toleranceUm / 1000} mm`, `公差 ${toleranceUm / 1000} mm`),
      axesMin && t(`${axesMin} axes`, `${axesMin} 轴`),
      setupFamily && t(`family ${setupFamily}`, `换型族 ${setupFamily}`),
      ...certificates,
    ];
    const isOwn = own.some((assignment) => assignment.operation === index);
    return {
      number: index + 1,
      name: names.className(classId(operation)),
      place: isOwn
        ? t('Here', '本厂')
        : (neighbours[index]?.plantId && neighbours[index].name) || t('Another plant', '其他工厂'),
      time: times.filter(Boolean).join(t(', ', '，')),
      needs: needs.filter(Boolean).join(t(', ', '，')),
    };
  };
  const steps = [
    ...wait(order.outsideStepBefore, order.waitBeforeS),
    ...order.route.flatMap((step, index) => [machining(step, index), ...wait(step.outsideStep, step.waitS)]),
  ];
  return (
    <PlainTable
      label={t('Route', '工艺路线')}
      rows={steps}
      columns={[
        { title: t('Operation', '工序'), cell: ({ number, name }) => (number ? `${number}. ${name}` : name) },
        { title: t('Where', '加工方'), cell: ({ place }) => place },
        { title: t('Standard time', '定额工时'), cell: ({ time }) => time || '–' },
        { title: t('Requirements', '要求'), cell: ({ needs }) => needs || '–' },
      ]}
    />
  );
}

interface RecordProps {
  own: Assignment[];
  zone: string;
  machineName(id: string): string;
}

/** This plant's operations, with boxes to fill in on paper. Finished ones show their reported counts. */
export function RecordTable({ own, zone, machineName }: RecordProps): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const count = (title: string, key: 'piecesGood' | 'piecesScrapped'): Column<Assignment> => ({
    title,
    isFigure: true,
    cell: (assignment) => assignment.state === OperationState.FINISHED && assignment[key],
  });
  const signature = (title: string): Column<Assignment> => ({
    title,
    isExtra: true,
    cell: () => <div className="job-box" />,
  });
  return (
    <PlainTable
      label={t('Work record', '加工记录')}
      rows={own}
      columns={[
        {
          title: t('Operation, machine and time', '工序、设备与计划时间'),
          cell: (assignment) => (
            <>
              <b>
                {assignment.operation + 1}. {machineName(assignment.machineId)}
              </b>
              <div>{period(format, assignment, zone)}</div>
              <div className="muted">{countSourceText(assignment.countSource, t)}</div>
            </>
          ),
        },
        count(t('Good', '合格数'), 'piecesGood'),
        count(t('Scrapped', '报废数'), 'piecesScrapped'),
        signature(t('Machinist', '操作者签字')),
        signature(t('Inspector', '检验员签字')),
        signature(t('Date', '日期')),
      ]}
    />
  );
}
