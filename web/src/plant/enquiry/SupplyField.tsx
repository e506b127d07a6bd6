import type { ReactNode } from 'react';
import type { SupplyRate } from '../../gen/millpool/v1/supplies_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { TextField } from '../../orders/form/Field';
import { priceText } from '../prices/RateLine';

interface Props {
  name: string;
  label: string;
  value: string;
  isUnlisted: boolean;
  listed: SupplyRate | undefined;
  onChange(value: string): void;
}

/** The price of a supply for this answer only. */
export function SupplyField({ isUnlisted, listed, ...field }: Props): ReactNode {
  const t = useT();
  const format = useFormat();

  return (
    <TextField
      {...field}
      kind="number"
      unit={t('yuan', '元')}
      placeholder={isUnlisted ? undefined : t('As listed', '按价目表')}
      hint={isUnlisted ? t('Not on your price list', '价目表中没有，请填写') : listed && priceText(listed, t, format)}
    />
  );
}
