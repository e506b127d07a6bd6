import type { ReactNode } from 'react';
import type { QuantityPrice } from '../../gen/millpool/v1/quotation_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { unitPriceFen } from '../../orders/unitPrice';
import { extrasOf } from '../../quotations/extras';

interface Props {
  group: string;
  title: string;
  /** Absent while it is worked out. */
  tier: QuantityPrice | undefined;
  dueS: bigint;
  isChosen: boolean;
  onChoose: () => void;
  children?: ReactNode;
}

function Price({ tier, dueS }: Pick<Props, 'tier' | 'dueS'>): ReactNode {
  const t = useT();
  const format = useFormat();
  if (!tier?.price) return <span className="muted">{tier ? t('No price', '无法报价') : '…'}</span>;

  const date = format.date(tier.promisedByS);
  const total = format.money(tier.price.totalFen);
  const extras = extrasOf([tier.price], t).map(({ name, fen }) => `${name.toLowerCase()} ${format.money(fen)}`);
  const included = extras.join(t(', ', '、'));

  return (
    <>
      <span>
        <strong className="figure">{format.money(unitPriceFen(tier.price, tier.quantity))}</strong> {t('each', '/ 件')}
      </span>
      <span className="muted">
        {t(`Total ${total}`, `小计 ${total}`)}
        {included && t(`, with ${included}`, `，含${included}`)}
      </span>
      <span className="muted">{t(`By ${date}`, `交期 ${date}`)}</span>
      {tier.promisedByS > dueS && <span className="import-warning">{t('After your due date', '晚于期望交期')}</span>}
    </>
  );
}

/** One of several prices to choose from: a quantity's, or a plant's. */
export function Tile({ group, title, tier, dueS, isChosen, onChoose, children }: Props): ReactNode {
  return (
    <label className={isChosen ? 'chosen' : undefined}>
      <span className="purchase-check">
        <input type="radio" name={group} checked={isChosen} onChange={onChoose} />
        {title}
      </span>
      <Price tier={tier} dueS={dueS} />
      {children}
    </label>
  );
}
