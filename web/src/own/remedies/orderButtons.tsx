/** Remedies that change one field of an order. */

import { Button } from 'antd';
import type { ReactNode } from 'react';
import { type OwnOrder, OwnPriority } from '../../gen/millpool/v1/own_order_pb';
import { useT } from '../../i18n';
import { useOpenDialog } from '../../ui/DialogHost';
import { ChangeDialog } from '../draft/dialogs';

function ChangeButton({ changed, action, help }: { changed: OwnOrder; action: string; help: string }): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  const dialog = (close: () => void): ReactNode => (
    <ChangeDialog
      title={`${action}${t(': ', '：')}${changed.reference}`}
      action={action}
      done={t('Order saved', '订单已保存')}
      change={{ orders: [changed] }}
      onClose={close}
    >
      <p>{help}</p>
    </ChangeDialog>
  );

  return <Button onClick={() => open(dialog)}>{action}</Button>;
}

export function HoldButton({ order }: { order: OwnOrder }): ReactNode {
  const t = useT();
  return (
    <ChangeButton
      changed={{ ...order, isHeld: !order.isHeld }}
      action={order.isHeld ? t('Resume', '恢复生产') : t('Put on hold', '暂停订单')}
      help={
        order.isHeld
          ? t('The order goes on from where it stopped.', '订单将从暂停时的进度继续排产。')
          : t(
              'The order keeps its progress, and takes no machine time until you resume it.',
              '暂停期间保留已有进度，不占用设备。',
            )
      }
    />
  );
}

export function PriorityButton({ order }: { order: OwnOrder }): ReactNode {
  const t = useT();
  return (
    <ChangeButton
      changed={{ ...order, priority: OwnPriority.HIGH }}
      action={t('Raise priority', '提高优先级')}
      help={t(
        'Its priority becomes high, so other orders may have to wait.',
        '优先级将改为“高”，其他订单可能因此推后。',
      )}
    />
  );
}
