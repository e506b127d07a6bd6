import type { ReactNode } from 'react';
import { classId, useCatalogue } from '../../api/catalogue';
import { type Assignment, OperationState, type Order } from '../../gen/millpool/v1/booking_pb';
import { JobStage, type PlantJob } from '../../gen/millpool/v1/fulfilment_pb';
import { hoursText } from '../../hourly/words';
import { type Translate, useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { type Format, useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useMachineName } from '../../orders/api';
import { countSourceText } from '../../orders/countSource';
import { useHidesTimes, usePermissions } from '../../orders/permissions';
import { PlantLink } from '../../profile/PlantLink';
import { OpenSessionButton } from '../../remote/OpenSessionButton';
import { Pill } from '../../ui/Pill';
import { CounterSummary, FirstArticleMark, Pay, ProvisionalNote } from '../Summary';
import { Included } from '../Supplies';
import { finishByText, stageOf } from '../words';

/** When an operation ran or will run. A planned time that has passed is no forecast. */
function timeText(job: PlantJob, assignment: Assignment, t: Translate, format: Format): string | false {
  const startS = assignment.startedAtS || assignment.startS;
  const endS = assignment.finishedAtS || assignment.endS;
  if (assignment.state === OperationState.FINISHED || job.stage === JobStage.ENDED)
    return endS > 0 && hoursText({ startS, endS }, format);

  if (assignment.pausedAtS > 0n) {
    const since = format.dateTime(assignment.pausedAtS);
    return t(`paused since ${since}`, `${since} 起暂停`);
  }
  if (endS === 0n) return t('Waiting for a machine', '等待重新排产');
  if (job.finishByS > nowS()) return finishByText(format.dateTime(job.finishByS), t);
  if (endS > nowS()) return hoursText({ startS, endS }, format);
  if (assignment.state === OperationState.PLANNED) return t('not started', '未开工');
  return t(`started ${format.dateTime(startS)}`, `${format.dateTime(startS)} 开工`);
}

function OperationLine({ job, index, order }: { job: PlantJob; index: number; order?: Order }): ReactNode {
  const operation = order?.route[index];
  const hidesTimes = useHidesTimes(order);
  const [t, format, names, machineName] = [useT(), useFormat(), useCatalogue(), useMachineName()];
  const [{ isBuyer }, isEnded] = [usePermissions(), job.stage === JobStage.ENDED];
  const assignment = job.assignments.find((one) => one.operation === index);
  const name = `${index + 1}. ${operation ? names.className(classId(operation)) : ''}`;
  if (!assignment || (isEnded && !assignment.startedAtS)) return <div className="muted">{name}</div>;
  const { state, piecesGood, piecesScrapped } = assignment;
  const each = format.number((job.times.find((one) => one.operation === index)?.runMsPerPiece ?? 0) / 60_000, 2);
  const wait = operation?.waitS && format.duration(operation.waitS);
  return (
    <>
      <div className="muted">
        {joined(
          name,
          machineName(assignment.machineId),
          timeText(job, assignment, t, format),
          !job.slot &&
            (state === OperationState.PLANNED
              ? !hidesTimes && each !== '0' && t(`${each} min per piece`, `单件 ${each} 分钟`)
              : t(`${piecesGood} of ${job.quantity} good`, `合格 ${piecesGood} / ${job.quantity} 件`)),
          piecesScrapped > 0 && t(`${piecesScrapped} scrapped`, `报废 ${piecesScrapped} 件`),
          countSourceText(assignment.countSource, t),
          !!operation?.toleranceUm && `${t('tolerance', '公差')} ${operation.toleranceUm / 1000} mm`,
          !!wait &&
            (operation.outsideStep
              ? t(`then ${wait} outside`, `完工后外协 ${wait}`)
              : t(`then wait ${wait}`, `完工后等待 ${wait}`)),
        )}
      </div>
      {isBuyer && !isEnded && state !== OperationState.FINISHED && (
        // The job's booking id names its lot already.
        <OpenSessionButton bookingId={job.bookingId} assignment={{ ...assignment, subLot: 0 }} />
      )}
    </>
  );
}

interface Props {
  job: PlantJob;
  order: Order | undefined;
  /** The page's next steps show its pay and its counter. */
  isNext: boolean;
}

export function JobStep({ job, order, isNext }: Props): ReactNode {
  const [tone, stage] = stageOf(job, useT());
  return (
    <>
      <div className="row">
        <Pill tone={tone}>{stage}</Pill>
        <b>
          <PlantLink id={job.plantId} name={job.plantName} />
        </b>
        <FirstArticleMark job={job} />
      </div>
      {job.operations.map((index) => (
        <OperationLine key={index} job={job} index={index} order={order} />
      ))}
      <ProvisionalNote job={job} />
      {!isNext && <Pay job={job} />}
      {!isNext && <Included job={job} />}
      {!isNext && job.counter && <CounterSummary counter={job.counter} />}
    </>
  );
}
