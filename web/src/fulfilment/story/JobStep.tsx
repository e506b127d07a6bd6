import type { ReactNode } from 'react';
import { classId, useCatalogue } from '../../api/catalogue';
import { type Operation, OperationState } from '../../gen/millpool/v1/booking_pb';
import { JobStage, type PlantJob } from '../../gen/millpool/v1/fulfilment_pb';
import { hoursText } from '../../hourly/words';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useMachineName } from '../../orders/api';
import { countSourceText } from '../../orders/countSource';
import { usePermissions } from '../../orders/permissions';
import { PlantLink } from '../../profile/PlantLink';
import { OpenSessionButton } from '../../remote/OpenSessionButton';
import { Pill } from '../../ui/Pill';
import { CounterSummary, FirstArticleMark, Pay, ProvisionalNote } from '../Summary';
import { Included } from '../Supplies';
import { stageOf } from '../words';

function OperationLine({ job, index, operation }: { job: PlantJob; index: number; operation?: Operation }): ReactNode {
  const [t, format, names, machineName] = [useT(), useFormat(), useCatalogue(), useMachineName()];
  const [{ isBuyer }, isEnded] = [usePermissions(), job.stage === JobStage.ENDED];
  const assignment = job.assignments.find((one) => one.operation === index);
  const name = `${index + 1}. ${operation ? names.className(classId(operation)) : ''}`;
  if (!assignment || (isEnded && !assignment.startedAtS)) return <div className="muted">{name}</div>;
  const { state, piecesGood, piecesScrapped } = assignment;
  const [startS, endS] = [assignment.startedAtS || assignment.startS, assignment.finishedAtS || assignment.endS];
  const each = format.number((job.times.find((one) => one.operation === index)?.runMsPerPiece ?? 0) / 60_000, 2);
  const wait = operation?.waitS && format.duration(operation.waitS);
  return (
    <>
      <div className="muted">
        {joined(
          name,
          machineName(assignment.machineId),
          endS > 0 ? hoursText({ startS, endS }, format) : !isEnded && t('Waiting for a machine', '等待重新排产'),
          !job.slot &&
            (state === OperationState.PLANNED
              ? each !== '0' && t(`${each} min per piece`, `单件 ${each} 分钟`)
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
  route: Operation[];
  /** The page's next steps show its pay and its counter. */
  isNext: boolean;
}

export function JobStep({ job, route, isNext }: Props): ReactNode {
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
        <OperationLine key={index} job={job} index={index} operation={route[index]} />
      ))}
      <ProvisionalNote job={job} />
      {!isNext && <Pay job={job} />}
      {!isNext && <Included job={job} />}
      {!isNext && job.counter && <CounterSummary counter={job.counter} />}
    </>
  );
}
