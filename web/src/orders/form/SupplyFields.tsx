import { Checkbox, Select } from 'antd';
import { lazy, type ReactNode, Suspense } from 'react';
import { useFullPlantName } from '../../company/members';
import { Handover, MaterialSupply } from '../../gen/millpool/v1/fulfilment_terms_pb';
import { useT } from '../../i18n';
import { usePlants } from '../api';
import { handoverName, releaseName, supplyName } from '../options';
import type { Draft } from './draft';
import { DraftField, Field, useDraftForm } from './Field';

const SupplyOffers = lazy(() => import('./SupplyOffers'));

/** The choice of a supply, beside the API's ways of sending. */
const PRICED = 'priced';

function Offers({ about }: { about: keyof Draft['supplies'] }): ReactNode {
  return (
    useDraftForm().draft.supplies[about] && (
      <div className="supply-offers">
        <Suspense>
          <SupplyOffers about={about} />
        </Suspense>
      </div>
    )
  );
}

/** Whether the price includes the route's outside steps. */
export function OutsideSupplyField(): ReactNode {
  const [t, { draft, change }] = [useT(), useDraftForm()];
  if (draft.steps.every(({ kind }) => kind === 'machine')) return null;
  return (
    <>
      <Checkbox
        checked={draft.supplies.outsideSteps}
        onChange={({ target }) => change({ supplies: { ...draft.supplies, outsideSteps: target.checked } })}
      >
        {t('Include outside steps in the price', '外协由工厂代办，计入报价')}
      </Checkbox>
      <Offers about="outsideSteps" />
    </>
  );
}

/** How the material arrives and the parts leave. */
export function SupplyFields(): ReactNode {
  const [t, { plants }, plantName, { draft, change }] = [useT(), usePlants(), useFullPlantName(), useDraftForm()];
  const {
    materialSupply = MaterialSupply.UNSPECIFIED,
    materialPlantId,
    handover,
    firstArticle,
    fixPlants,
  } = draft.options;
  const { material, delivery } = draft.supplies;
  const set = (options: Draft['options'], supplies?: Draft['supplies']): void =>
    change({ options: { ...draft.options, ...options }, supplies: { ...draft.supplies, ...supplies } });

  return (
    <div className="draft-grid">
      <Field
        name="materialSupply"
        label={t('Material supply', '供料方式')}
        hint={
          material ? t('In the price', '报价含材料，无需发料') : t('Not in the price', '报价不含材料，可选包工包料')
        }
      >
        {(control) => (
          <Select<MaterialSupply | typeof PRICED>
            {...control}
            value={material ? PRICED : materialSupply}
            labelRender={() => supplyName(materialSupply, t, material)}
            options={[
              ...[MaterialSupply.BUYER_SENDS, MaterialSupply.AT_PLANT].map((value) => ({
                value,
                label: supplyName(value, t),
              })),
              { value: PRICED, label: supplyName(undefined, t, true) },
            ]}
            onChange={(value) =>
              set(
                { materialSupply: value === PRICED ? undefined : value, materialPlantId: '' },
                { material: value === PRICED },
              )
            }
          />
        )}
      </Field>
      <DraftField
        name="release"
        label={releaseName(t, material)}
        kind="date"
        hint={t('Empty means now', material ? '留空表示尽快' : '留空表示已备好')}
      />
      <Offers about="material" />
      {materialSupply === MaterialSupply.AT_PLANT && (
        <Field name="materialPlantId" label={t('Plant that has the material', '材料所在工厂')} wide>
          {(control) => (
            <Select
              {...control}
              showSearch={{ optionFilterProp: 'label' }}
              value={materialPlantId || undefined}
              options={plants.map(({ id }) => ({ value: id, label: plantName(id) }))}
              onChange={(value) => set({ materialPlantId: value })}
            />
          )}
        </Field>
      )}
      <Field name="handover" label={t('Finished parts', '交货方式')}>
        {(control) => (
          <Select<Handover | typeof PRICED>
            {...control}
            labelRender={() => handoverName(handover, t, delivery)}
            value={delivery ? PRICED : handover || Handover.DELIVER}
            options={[
              ...[Handover.DELIVER, Handover.COLLECT].map((value) => ({ value, label: handoverName(value, t) })),
              { value: PRICED, label: handoverName(undefined, t, true) },
            ]}
            onChange={(value) =>
              set({ handover: value === PRICED ? Handover.DELIVER : value }, { delivery: value === PRICED })
            }
          />
        )}
      </Field>
      <div className="draft-checks">
        <Checkbox checked={firstArticle} onChange={({ target }) => set({ firstArticle: target.checked })}>
          {t('First-article approval', '需首件确认')}
        </Checkbox>
        <Checkbox checked={fixPlants} onChange={({ target }) => set({ fixPlants: target.checked })}>
          {t('Keep the quoted plants', '锁定报价工厂')}
        </Checkbox>
      </div>
      <Offers about="delivery" />
    </div>
  );
}
