import { Handover, MaterialSupply } from '../gen/millpool/v1/fulfilment_terms_pb';
import type { Translate } from '../i18n';

export function supplyName(supply: MaterialSupply | undefined, t: Translate, isSupplied = false): string {
  if (isSupplied) return t('Plant supplies it', '包工包料');
  if (supply === MaterialSupply.AT_PLANT) return t('Already at a plant', '材料已在工厂');
  return supply ? t('Buyer sends it', '需求方发料') : t('Buyer provides it', '需求方供料');
}

export function handoverName(handover: Handover | undefined, t: Translate, isPriced = false): string {
  if (isPriced) return t('Delivery included', '包送货（含运费）');
  return handover === Handover.COLLECT ? t('Buyer collects', '需求方自提') : t('Plant sends them', '工厂发货');
}

export function releaseName(t: Translate, isSupplied = false): string {
  return isSupplied ? t('Earliest start', '最早开始日期') : t('Material ready on', '来料日期');
}
