import { Select } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { usePlants } from '../api';
import { DraftField, Field, More, useDraftForm } from './Field';

/** The order's optional limits, folded away. */
export function LimitFields(): ReactNode {
  const [t, { plants }, { draft, change }] = [useT(), usePlants(), useDraftForm()];
  return (
    <More
      title={t('Budget, dates and plants', '预算、日期与工厂限制')}
      names={['budget', 'deadline', 'release', 'machinesMax', 'excludedPlants']}
    >
      <DraftField
        name="budget"
        label={t('Budget', '预算上限')}
        kind="number"
        unit={t('CNY', '元')}
        placeholder={t('No limit', '不限')}
      />
      <DraftField
        name="machinesMax"
        label={t('Parallel machines, at most', '最多并行设备数')}
        kind="number"
        hint={t('Split only to meet the date', '仅在赶交期时才分批')}
      />
      <DraftField name="release" label={t('Material ready on', '来料日期')} kind="date" />
      <DraftField name="deadline" label={t('Latest acceptable date', '最迟交期')} kind="date" />
      <Field name="excludedPlants" label={t('Excluded plants', '排除的工厂')} wide>
        {(control) => (
          <Select
            {...control}
            mode="multiple"
            showSearch={{ optionFilterProp: 'label' }}
            placeholder={t('None', '无')}
            value={draft.excludedPlants}
            options={plants.map(({ id, name }) => ({ value: id, label: name || id }))}
            onChange={(excludedPlants) => change({ excludedPlants })}
          />
        )}
      </Field>
    </More>
  );
}
