import type { ReactNode } from 'react';
import { useT } from '../i18n';
import { AMOUNT_MAX_FEN, yuan } from '../lib/units';
import { NumberField } from '../ui/NumberField';

/** The `piecePrice` of a counter, or of an answer to an enquiry. `ifEmpty` says what applies without one. */
export function FixedPriceField({ ifEmpty }: { ifEmpty?: string }): ReactNode {
  const t = useT();
  const field = {
    label: t('Fixed price per good piece (optional)', '合格品固定单价（选填）'),
    help: t(
      'With VAT, for setup and machining, however long they take. Material, outside steps and delivery come on top.',
      '含税，包含调机和加工，与实际用时无关。材料、外协和送货另计。',
    ),
    unit: yuan(t),
    min: 1,
    max: AMOUNT_MAX_FEN,
  };

  return (
    <NumberField
      name="piecePrice"
      field={field}
      isOptional
      placeholder={ifEmpty ?? t('Pay by the time used', '不填则按实际工时计费')}
    />
  );
}
