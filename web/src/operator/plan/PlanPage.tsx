import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { DisturbanceNote } from '../../disturbance/DisturbanceNote';
import { useT } from '../../i18n';
import { useParam } from '../../lib/useParam';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { namer, useMachines, usePlants } from '../data';
import { ExportButton } from '../parts/ExportButton';
import { Board } from './Board';
import { FirstSteps } from './FirstSteps';
import { Headline } from './Headline';
import './plan.css';
import { useLivePlan } from './useLivePlan';

export default function PlanPage(): ReactNode {
  const [t, [plant], { query, summary }] = [useT(), useParam('plant'), useLivePlan()];
  // The board's names load beside the plan instead of after it.
  useCatalogue();
  usePlants();
  const machineName = namer(useMachines().data);
  const hasMachines = Boolean(query.data?.plan.rows.length);
  return (
    <div className="plan-page">
      <Page
        wide
        title={t('Pool plan', '联盟排产')}
        hint={hasMachines && summary && <Headline summary={summary} />}
        actions={hasMachines && <ExportButton list="plan" plant={plant} />}
      >
        <Loaded query={query}>
          {(data) =>
            hasMachines ? (
              <div className="stack plan">
                <Board data={data} />
                <DisturbanceNote
                  last={data.plan.lastDisturbance}
                  nowhere={t('No machine time', '未排入设备')}
                  machineName={machineName}
                  namesOf={(lotId) => data.plan.labels.find(({ bookingId }) => bookingId === lotId.split('-')[0])}
                  pathOf={(lotId) => `/orders/${lotId.split('-')[0]}`}
                />
              </div>
            ) : (
              <FirstSteps />
            )
          }
        </Loaded>
      </Page>
    </div>
  );
}
