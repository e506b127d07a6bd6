import { CheckOutlined } from '@ant-design/icons';
import { Progress } from 'antd';
import { Fragment, type ReactNode } from 'react';
import { classId, useCatalogue } from '../api/catalogue';
import { type Assignment, type Booking, BookingStatus, OperationState } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { PlantLink } from '../profile/PlantLink';
import { OpenSessionButton } from '../remote/OpenSessionButton';
import { Pill } from '../ui/Pill';
import { useMachineName, usePlants } from './api';
import { countSourceText } from './countSource';
import { useHidesTimes, usePermissions } from './permissions';
import { isOpen } from './status';

function AssignmentLine({ booking, assignment }: { booking: Booking; assignment: Assignment }): ReactNode {
  const [t, format, { plantName }, machineName] = [useT(), useFormat(), usePlants(), useMachineName()];
  const { isBuyer } = usePermissions();
  const { state, subLot, piecesGood, piecesScrapped } = assignment;
  const source = countSourceText(assignment.countSource, t);
  const quantity = assignment.subLotQuantity || booking.order!.quantity;
  const [start, end] = [assignment.startedAtS || assignment.startS, assignment.finishedAtS || assignment.endS];
  const status = {
    [OperationState.PLANNED]: <Pill>{t('Planned', '待加工')}</Pill>,
    [OperationState.RUNNING]:
      assignment.pausedAtS > 0n ? (
        <Pill tone="warning">{t('Paused', '已暂停')}</Pill>
      ) : (
        <Pill tone="info">{t('Running', '加工中')}</Pill>
      ),
    [OperationState.FINISHED]: <Pill tone="good">{t('Finished', '已完工')}</Pill>,
  }[state];
  const mayOperate = isBuyer && booking.status === BookingStatus.CONFIRMED && state !== OperationState.FINISHED;
  return (
    <div className="assignment">
      <div className="row">
        {status}
        {subLot > 0 && <strong>{t(`Sub-lot ${subLot}`, `子批次 ${subLot}`)}</strong>}
        <span>
          <PlantLink id={assignment.plantId} name={plantName(assignment.plantId)} /> ·{' '}
          {machineName(assignment.machineId)}
        </span>
        <span className="figure pieces">
          {t(`${piecesGood} of ${quantity} good`, `合格 ${piecesGood} / ${quantity} 件`)}
          {piecesScrapped > 0 && t(`, ${piecesScrapped} scrapped`, `，报废 ${piecesScrapped} 件`)}
        </span>
        {source && <span className="muted">{source}</span>}
      </div>
      {state === OperationState.RUNNING && (
        <Progress
          percent={(100 * piecesGood) / quantity}
          showInfo={false}
          status="normal"
          aria-label={t('Good pieces', '合格件数')}
        />
      )}
      <div className="muted">
        {format.dateTime(start)} – {format.date(start) === format.date(end) ? format.time(end) : format.dateTime(end)}
      </div>
      {mayOperate && <OpenSessionButton bookingId={booking.id} assignment={assignment} />}
    </div>
  );
}

function OutsideLine({ name, waitS }: { name: string; waitS: number }): ReactNode {
  const [t, format, names] = [useT(), useFormat(), useCatalogue()];
  if (!name && !waitS) return null;
  const steps = name.split(' + ').map((id) => names.outsideStepName(id));
  return (
    <li>
      <span className="marker outside" />
      <h3>
        {name ? `${t('Outside step: ', '外协：')}${steps.join(' + ')}` : t('Wait', '等待')}{' '}
        <span className="muted">{format.duration(waitS)}</span>
      </h3>
    </li>
  );
}

/** The route, with where and how far each sub-lot is in each operation. */
export function RouteProgress({ booking }: { booking: Booking }): ReactNode {
  const [t, format, names] = [useT(), useFormat(), useCatalogue()];
  const order = booking.order!;
  const hidesTimes = useHidesTimes(order);
  return (
    <ol className="route-progress">
      <OutsideLine name={order.outsideStepBefore} waitS={order.waitBeforeS} />
      {order.route.map((operation, index) => {
        const assignments = booking.assignments.filter((assignment) => assignment.operation === index);
        const placed = assignments.reduce((sum, { subLotQuantity }) => sum + (subLotQuantity || order.quantity), 0);
        const isPlaced = placed >= order.quantity;
        const isDone = isPlaced && assignments.every(({ state }) => state === OperationState.FINISHED);
        const each = format.number((operation.runMsPerPiece / 1000 || operation.runSPerPiece) / 60, 2);
        const time = operation.runSPerPiece
          ? t(`${each} min per piece`, `单件 ${each} 分钟`)
          : format.duration(operation.runSPerLot);
        const tolerance = operation.toleranceUm > 0 && `${t('tolerance', '公差')} ${operation.toleranceUm / 1000} mm`;

        return (
          <Fragment key={index}>
            <li>
              <span className={isDone ? 'marker done' : 'marker'}>
                {isDone ? <CheckOutlined aria-hidden /> : index + 1}
              </span>
              <h3>
                {names.className(classId(operation))}{' '}
                <span className="muted">{joined(!hidesTimes && time, tolerance)}</span>
              </h3>
              {assignments.map((assignment) => (
                <AssignmentLine key={assignment.subLot} booking={booking} assignment={assignment} />
              ))}
              {!isPlaced && isOpen(booking) && <Pill tone="bad">{t('Waiting for a machine', '等待重新排产')}</Pill>}
            </li>
            <OutsideLine name={operation.outsideStep} waitS={operation.waitS} />
          </Fragment>
        );
      })}
    </ol>
  );
}
