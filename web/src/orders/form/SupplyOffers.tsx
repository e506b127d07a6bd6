import { useQuery } from '@tanstack/react-query';
import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { clientOf } from '../../api/client';
import { type OfferedSupply, PlantProfileService } from '../../gen/millpool/v1/plant_profile_pb';
import type { CatalogueEntry } from '../../gen/millpool/v1/catalogue_pb';
import { useT } from '../../i18n';
import { parseNumber, SYMBOLS } from '../../lib/number';
import { useDraftForm } from './Field';
import { idsOf } from './materials';

const profileService = clientOf(PlantProfileService);
const NAMES_MAX = 8;

function offerFor(text: string, entries: CatalogueEntry[], offers: OfferedSupply[]): OfferedSupply | undefined {
  return idsOf(text, entries)
    .map((id) => offers.find((offer) => offer.id === id))
    .find(Boolean);
}

/** Whether any plant offers the chosen supplies, and on what terms. It only advises; the quote decides. */
export default function SupplyOffers({ about }: { about: 'material' | 'outsideSteps' | 'delivery' }): ReactNode {
  const [t, names, { draft }] = [useT(), useCatalogue(), useDraftForm()];
  const { data } = useQuery({
    queryKey: ['offered-supplies'],
    queryFn: () => profileService.listSupplies({}),
    staleTime: 30_000,
  });
  if (!data) return null;
  const { materials = [], outsideSteps = [], deliveries = [] } = data.supplies ?? {};
  const warning = (text: string, key?: number): ReactNode => (
    <Alert key={key} role="note" type="warning" showIcon title={text} />
  );
  const hint = (text: string): ReactNode => <div className="small-print">{text}</div>;
  function list(offers: OfferedSupply[], nameOf = (name: string) => name): string {
    const all = [...new Set(offers.map(({ name }) => nameOf(name)).filter(Boolean))];
    return all.slice(0, NAMES_MAX).join(t(', ', '、')) + (all.length > NAMES_MAX ? t(' and more', '等') : '');
  }

  function material(): ReactNode {
    if (materials.length === 0)
      return warning(t('No plant supplies material yet. Send your own.', '暂无工厂提供包工包料，请改为自行发料。'));
    const all = list(materials, names.materialName);
    const offered = t(`Plants supply: ${all}.`, `工厂可供材料：${all}。`);
    if (!draft.material.trim()) return hint(offered);
    const days = offerFor(draft.material, names.materials, materials)?.leadDays;
    if (days === undefined) return warning(t('No plant lists this material. ', '暂无工厂供应该材料。') + offered);
    return hint(
      t('Material is priced by the mass of the stock. ', '材料费按毛坯重量计算。') +
        (days
          ? t(
              `The date allows for buying it (working days: ${days} or more).`,
              `备料至少 ${days} 个工作日，已计入交期。`,
            )
          : ''),
    );
  }

  function outside(): ReactNode {
    if (outsideSteps.length === 0)
      return warning(t('No plant prices outside steps yet. Arrange them yourself.', '暂无工厂代办外协，请自行安排。'));
    const all = list(outsideSteps, names.outsideStepName);
    return draft.steps.map((step, index) => {
      if (step.kind !== 'outside' || !step.name.trim()) return null;
      const { name, waitHours } = step;
      if (!draft.supplies.material && draft.steps.slice(0, index).every(({ kind }) => kind === 'outside'))
        return warning(
          t(
            `“${name}” comes before machining, so it is included only if the plant supplies the material.`,
            `“${name}”在加工之前，仅包工包料时才计入报价。`,
          ),
          index,
        );
      const offer = offerFor(name, names.outsideSteps, outsideSteps);
      if (!offer)
        return warning(
          t(`No plant lists “${name}”. Plants price: ${all}.`, `暂无工厂代办“${name}”。可代办：${all}。`),
          index,
        );
      const hours = offer.leadDays * 24;
      return (
        parseNumber(waitHours, SYMBOLS.hours) < hours &&
        warning(t(`Allow at least ${hours} hours for “${name}”.`, `“${name}”的所需时间请至少填 ${hours} 小时。`), index)
      );
    });
  }

  function delivery(): ReactNode {
    if (deliveries.length === 0)
      return warning(
        t('No plant prices delivery yet. Choose another way.', '暂无工厂提供包送货，请选择其他交货方式。'),
      );
    const areas = list(deliveries);
    return areas && hint(t(`Delivery areas: ${areas}.`, `送货范围：${areas}。`));
  }

  return { material, outsideSteps: outside, delivery }[about]();
}
