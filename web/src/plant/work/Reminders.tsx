import { Alert, Button } from 'antd';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { useFulfilmentRules } from '../../api/policy';
import { useMayEditCompany } from '../../auth/rights';
import { useCompany, useTodos } from '../../fulfilment/api';
import type { Plant } from '../../gen/millpool/v1/capacity_pb';
import { useT } from '../../i18n';
import { choosePlant, usePlant, usePlants } from '../plants/chosen';

function OtherPlant({ plant: { id, name } }: { plant: Plant }): ReactNode {
  const [t, count] = [useT(), useTodos(1, { plantId: id, everyMs: 10_000 }).data?.dueCount];
  if (!count) return null;
  return (
    <Alert
      role="note"
      type="info"
      showIcon
      title={t(`To do at ${name}: ${count}`, `${name}有 ${count} 项待办`)}
      action={<Button onClick={() => choosePlant(id)}>{t('Switch', '切换')}</Button>}
    />
  );
}

/** What needs attention outside this plant's work: a missing address, and the company's other plants. */
export function Reminders(): ReactNode {
  const [t, plant, plants, mayEdit] = [useT(), usePlant(), usePlants().data, useMayEditCompany()];
  const [rules, sites] = [useFulfilmentRules(), useCompany().data?.company?.sites];
  return (
    <>
      {rules && mayEdit && sites?.some(({ address }) => !address) && (
        <Alert
          role="note"
          type="warning"
          showIcon
          title={
            <Link to="/company">
              {t('Add your plant’s address, so that material can reach it.', '请填写工厂地址，以便对方发料。')}
            </Link>
          }
        />
      )}
      {plants?.map((other) => other.id !== plant.id && <OtherPlant key={other.id} plant={other} />)}
    </>
  );
}
