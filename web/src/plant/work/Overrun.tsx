import { Alert, Button } from 'antd';
import { lazy, type ReactNode, Suspense, useState } from 'react';
import { CounterSummary } from '../../fulfilment/Summary';
import { Action, type PlantJob } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';

const ActDialog = lazy(() => import('../../fulfilment/ActDialog'));

/** Offers a counter for work that took longer than planned, because the finish ends the chance of one. */
export function Overrun({ job }: { job: PlantJob }): ReactNode {
  const t = useT();
  const [isOpen, setOpen] = useState(false);
  const mayCounter = job.actions.includes(Action.COUNTER);
  const advice = mayCounter
    ? t('If the times were too short, counter before you finish.', '如果是工时定得太短，请先议价，再报完工。')
    : t(
        'If the times were too short, tell your planner before you finish.',
        '如果是工时定得太短，请先告知计划员，再报完工。',
      );

  return (
    <div className="plant-help">
      {job.counter ? (
        <>
          {t('The buyer has your counter. You can finish now.', '议价已发给需求方，现在可以报完工。')}
          <CounterSummary counter={job.counter} />
        </>
      ) : (
        <Alert
          role="note"
          type="warning"
          title={t('Time beyond the plan is not paid. ', '超出计划的工时不计费。') + advice}
          action={mayCounter && <Button onClick={() => setOpen(true)}>{t('Counter', '议价')}</Button>}
        />
      )}
      <Suspense>
        {isOpen && (
          <ActDialog
            action={Action.COUNTER}
            subject={{ bookingId: job.bookingId, job }}
            onClose={() => setOpen(false)}
          />
        )}
      </Suspense>
    </div>
  );
}
