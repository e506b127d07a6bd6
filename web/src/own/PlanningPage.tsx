import {
  DownOutlined,
  FieldTimeOutlined,
  PlusOutlined,
  SyncOutlined,
  ThunderboltOutlined,
  UploadOutlined,
} from '@ant-design/icons';
import { Alert, Button } from 'antd';
import { lazy, type ReactNode, useState } from 'react';
import { useT } from '../i18n';
import { useParam } from '../lib/useParam';
import { usePlant } from '../plant/plants/chosen';
import { useOpenDialog } from '../ui/DialogHost';
import { LinkButton } from '../ui/LinkButton';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { PageTabs } from '../ui/PageTabs';
import { type Board, useBoard } from './api';
import { BoardTab } from './board/BoardTab';
import { usePeriod } from './board/period';
import { DeliveryDialog } from './delivery/DeliveryDialog';
import { ChangeDialog } from './draft/dialogs';
import { OrderForm } from './form/OrderForm';
import { LoadTab } from './load/LoadTab';
import { OrderDialog } from './orders/OrderDialog';
import { OrdersTab } from './orders/OrdersTab';
import { SettingsTab } from './settings/SettingsTab';
import { SheetsButton } from './sheets/SheetsButton';
import './own.css';

const CatchUpDialog = lazy(() => import('./catchup/CatchUpDialog'));

function ReplanDialog({ onClose }: { onClose(): void }): ReactNode {
  const t = useT();
  return (
    <ChangeDialog
      title={t('Replan', '重新排产')}
      action={t('Use this plan', '采用此方案')}
      done={t('Plan updated', '排产已更新')}
      onClose={onClose}
    />
  );
}

function Actions({ board }: { board: Board }): ReactNode {
  const [t, open, { totals }] = [useT(), useOpenDialog(), board];
  const hasOrders = Boolean(totals?.onTime || totals?.late || totals?.unplanned);

  return (
    <div className="row own-actions">
      <Button
        type="primary"
        icon={<PlusOutlined aria-hidden />}
        onClick={() => open((close) => <OrderForm board={board} onClose={close} />)}
      >
        {t('Add an order', '添加订单')}
      </Button>
      <LinkButton to="/planning/import" icon={<UploadOutlined aria-hidden />}>
        {t('Import', '导入')}
      </LinkButton>
      <Button
        icon={<SyncOutlined aria-hidden />}
        disabled={!hasOrders}
        onClick={() => open((close) => <ReplanDialog onClose={close} />)}
      >
        {t('Replan', '重新排产')}
      </Button>
      <Button
        icon={<ThunderboltOutlined aria-hidden />}
        disabled={!hasOrders}
        onClick={() => open((close) => <CatchUpDialog board={board} onClose={close} />)}
      >
        {t('Catch up', '赶工')}
      </Button>
      <Button
        icon={<FieldTimeOutlined aria-hidden />}
        onClick={() => open((close) => <DeliveryDialog board={board} onClose={close} />)}
      >
        {t('When can you deliver?', '交期试算')}
      </Button>
      <SheetsButton />
    </div>
  );
}

function DefaultShifts(): ReactNode {
  const t = useT();
  return (
    <Alert
      type="warning"
      showIcon
      title={t(
        'The plant has no shifts yet. Machines without their own are planned Monday to Friday, 08:00–18:00, and while they are lent.',
        '本厂尚未设置班次。未单独设班次的设备，暂按周一至周五 08:00–18:00 及其共享时段排产。',
      )}
      action={
        <LinkButton size="small" to="/calendar?tab=shifts">
          {t('Set shifts', '设置班次')}
        </LinkButton>
      }
    />
  );
}

/** On a phone the actions would push the day's work off the screen, so they start folded there. */
function FoldedActions({ board }: { board: Board }): ReactNode {
  const t = useT();
  const [isOpen, setOpen] = useState(false);

  return (
    <>
      <Button
        className="own-actions-toggle"
        aria-expanded={isOpen}
        icon={<DownOutlined aria-hidden rotate={isOpen ? 180 : 0} />}
        iconPlacement="end"
        onClick={() => setOpen(!isOpen)}
      >
        {t('Actions', '操作')}
      </Button>
      <Actions board={board} />
    </>
  );
}

export default function PlanningPage(): ReactNode {
  const [t, [bounds, toolbar], [reference, setReference]] = [useT(), usePeriod(), useParam('order')];
  const query = useBoard(usePlant().id, bounds.start, bounds.end);
  return (
    <div className="own-planning">
      <Page wide title={t('Planning board', '排产看板')} actions={query.data && <FoldedActions board={query.data} />}>
        <Loaded query={query}>
          {(board) => (
            <>
              {board.usesDefaultShifts && <DefaultShifts />}
              <PageTabs
                tabs={[
                  {
                    key: 'board',
                    label: t('Board', '看板'),
                    children: (
                      <BoardTab board={board} bounds={bounds} isLoading={query.isPlaceholderData} toolbar={toolbar} />
                    ),
                  },
                  { key: 'orders', label: t('Own orders', '自有订单'), children: <OrdersTab /> },
                  { key: 'load', label: t('Load', '负荷'), children: <LoadTab /> },
                  { key: 'settings', label: t('Settings', '排产设置'), children: <SettingsTab board={board} /> },
                ]}
              />
              {reference && <OrderDialog reference={reference} board={board} onClose={() => setReference()} />}
            </>
          )}
        </Loaded>
      </Page>
    </div>
  );
}
