/** A package's purchases: as quoted, at their confirmation, and when they are booked. */

import { Alert, Button } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import type { OwnPackage, OwnPackagePurchase } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { Terms } from '../../orders/Terms';
import { Dialog } from '../../plant/common/Dialog';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { useOwnOrder } from '../api';
import type { Drafting } from '../draft/useOwnDraft';
import { BookingLink } from '../orders/OrderLink';
import { useStepLabel } from '../orders/StepName';
import { DescribeButton } from './descriptions';

function PurchaseFacts({ purchase }: { purchase: OwnPackagePurchase }): ReactNode {
  const t = useT();
  const format = useFormat();
  const { materialName } = useCatalogue();

  const { quantity, material, size, massG } = purchase.order!;
  const promised = format.dateTime(purchase.promisedByS);
  const step = useStepLabel({ reference: purchase.reference, step: purchase.fromStep });

  return (
    <div>
      <b>{joined(purchase.reference, format.money(purchase.priceFen))}</b>
      <div>{t(`Promised by ${promised}`, `承诺 ${promised} 前完工`)}</div>
      <div className="muted">
        {joined(
          t(`${quantity} pcs`, `${quantity} 件`),
          purchase.fromStep > 0 && step && t(`from step ${step} on`, `从工序 ${step} 起`),
          materialName(material),
          size && `${size.xMm} × ${size.yMm} × ${size.zMm} mm`,
          `${format.number(Number(massG) / 1000, 3)} kg`,
        )}
      </div>
    </div>
  );
}

export function PurchaseList({
  purchases,
  onDescribe,
}: {
  purchases: OwnPackagePurchase[];
  onDescribe?(reference: string): void;
}): ReactNode {
  const t = useT();
  return (
    <ul className="own-list" aria-label={t('Purchases', '外购订单')}>
      {purchases.map((purchase) => (
        <li key={purchase.reference} className="own-late">
          <PurchaseFacts purchase={purchase} />
          {onDescribe && <DescribeButton onClick={() => onDescribe(purchase.reference)} />}
        </li>
      ))}
    </ul>
  );
}

interface ConfirmProps {
  of: OwnPackage;
  drafting: Drafting;
  onConfirm(): void;
  onClose(): void;
}

export function ConfirmPurchases({ of, drafting, onConfirm, onClose }: ConfirmProps): ReactNode {
  const t = useT();
  const amount = useFormat().money(of.purchasesFen);
  const isApplying = drafting.phase === 'applying';

  return (
    <Dialog title={t('Confirm the purchases', '确认外购')} onClose={() => !isApplying && onClose()}>
      <div className="stack">
        <div>
          {t(
            `This books the orders below for at most ${amount}. You provide the material. Check each material and size.`,
            `以下订单将向联盟下单，合计不超过 ${amount}，由本厂供料。请核对材料和尺寸。`,
          )}
        </div>
        <PurchaseList purchases={of.purchases} />
        <Terms terms={drafting.draft?.catchUp?.commercialTerms} />
        <ProblemAlert problem={drafting.problem} style={{ margin: 0 }} />
        <div className="plant-buttons">
          <Button disabled={isApplying} onClick={onClose}>
            {t('Back', '返回')}
          </Button>
          {/* The second click of a double click on the package's button may land here. */}
          <Button type="primary" loading={isApplying} onClick={({ detail }) => detail < 2 && onConfirm()}>
            {t(`Book for ${amount}`, `确认下单 ${amount}`)}
          </Button>
        </div>
      </div>
    </Dialog>
  );
}

function BookedOrder({ reference }: { reference: string }): ReactNode {
  const bookingId = useOwnOrder(reference).data?.order?.bookingId;
  return (
    <li className="row">
      <b>{reference}</b>
      {bookingId && <BookingLink id={bookingId} />}
    </li>
  );
}

export function BookedPurchases({ purchases }: { purchases: OwnPackagePurchase[] }): ReactNode {
  const t = useT();
  return (
    <div className="stack">
      <Alert
        type="success"
        showIcon
        title={t('The orders are booked, and the plan is updated.', '已下单，排产已更新。')}
        description={t(
          'Open each booking to add the drawing, contact and delivery address, and to see where the material goes.',
          '请逐张打开外购订单，补充图纸、联系人和收货地址，并查看发料去向。',
        )}
      />
      <ul className="own-list">
        {purchases.map(({ reference }) => (
          <BookedOrder key={reference} reference={reference} />
        ))}
      </ul>
    </div>
  );
}
