import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { SYMBOLS } from '../../lib/number';
import { scaled } from '../../lib/units';
import { NumberField } from '../../ui/NumberField';

interface Props {
  name: (string | number)[];
  label: string;
  max: number;
  /** Its step was taken before a later one failed. */
  isTaken: boolean;
}

export function CountField({ name, label, max, isTaken }: Props): ReactNode {
  const t = useT();
  const unit = scaled(t('pcs', '件'), 1, SYMBOLS.pieces);
  const help = isTaken ? t('Recorded', '已提交') : undefined;

  return <NumberField name={name} isRequired readOnly={isTaken} field={{ label, help, unit, min: 0, max }} />;
}
