import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { useNavigate } from 'react-router';
import { useFulfilmentRules } from '../../api/policy';
import { useMay } from '../../auth/rights';
import { Duty } from '../../gen/millpool/v1/people_pb';
import { type Translate, useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { load, save } from '../../lib/storage';
import { Loaded, Loading } from '../../ui/Loaded';
import { useCalendar, useOffers } from '../common/data';
import { usePlant } from '../plants/chosen';
import { useIncomplete } from '../plants/incomplete';
import { usePriceList } from '../prices/api';

interface Step {
  title: string;
  text: string;
  action: string;
  to: string;
  /** Nothing is left to set up. */
  isDone?: boolean;
}

function lendingStep(hasMachines: boolean, hasShifts: boolean, t: Translate): Step {
  if (!hasMachines) {
    return {
      title: t('Next: add your machines', '下一步：添加设备'),
      text: t(
        'Import your machine list from Excel, or add machines one by one.',
        '从 Excel 导入设备台账，或逐台添加。',
      ),
      action: t('Add machines', '去添加设备'),
      to: '/machines',
    };
  }

  if (!hasShifts) {
    return {
      title: t('Next: set your shifts', '下一步：设置班次'),
      text: t('No machine time is lent yet, so nothing can be booked.', '尚未共享任何设备时间，暂时无法接单。'),
      action: t('Set shifts', '去设置班次'),
      to: '/calendar?tab=shifts',
    };
  }

  return {
    title: t('Next: lend machine time', '下一步：共享设备时间'),
    text: t(
      'Choose the machines that the alliance may book during your shifts.',
      '选择在班次时间内可供联盟排产的设备。',
    ),
    action: t('Lend machines', '去共享设备'),
    to: '/calendar?tab=offers',
  };
}

function StepPanel({ title, text, action, to, isDone, children }: Step & { children?: ReactNode }): ReactNode {
  const navigate = useNavigate();
  return (
    <div className="panel plant-empty">
      <h2>{title}</h2>
      <p>{text}</p>
      <div className="row">
        <Button type={isDone ? 'default' : 'primary'} size="large" onClick={() => void navigate(to)}>
          {action}
        </Button>
        {children}
      </div>
    </div>
  );
}

function NoWork(): ReactNode {
  const t = useT();
  const text = useIncomplete(usePlant().id)?.isDraft
    ? t('Buyers can book your machines once the plant’s details are complete.', '工厂资料补全后，需求方才能下单。')
    : t(
        'Your machines are lent. Work appears here as soon as a buyer books it.',
        '设备已共享，需求方下单后任务会自动出现在这里。',
      );

  return (
    <StepPanel
      isDone
      title={t('No work at the moment', '暂无派工任务')}
      text={text}
      action={t('See the calendar', '查看日历')}
      to="/calendar"
    />
  );
}

/** The last step, which a plant that only machines can skip. */
function PricesStep(): ReactNode {
  const t = useT();
  const { id } = usePlant();
  const key = `machining-only.${id}`;
  const [isSkipped, setSkipped] = useState(() => load<boolean>('localStorage', key));
  const rules = useFulfilmentRules();
  const isDraft = useIncomplete(id)?.isDraft;
  const isAsked = useMay(Duty.PLANNER) && Boolean(rules?.fairOutcomes) && !isDraft && !isSkipped;
  const list = usePriceList(id, isAsked);

  function skip(): void {
    save('localStorage', key, true);
    setSkipped(true);
  }

  if (list.isLoading) return <Loading />;
  if (!isAsked || list.data?.revision !== 0n) return <NoWork />;
  return (
    <StepPanel
      title={t('Next: price material and delivery', '下一步：设置材料和送货价格')}
      text={t(
        'Your machines are lent. With a price list, you also get orders from buyers who want finished parts.',
        '设备已共享。填好价目表后，还能接到包工包料的订单。',
      )}
      action={t('Open the price list', '去填写价目表')}
      to={`/plants/${id}/prices`}
    >
      <Button size="large" onClick={skip}>
        {t('We only machine', '只做来料加工')}
      </Button>
    </StepPanel>
  );
}

/** What a plant with an empty dispatch list has to do to get work. */
export function NextStep({ hasMachines }: { hasMachines: boolean }): ReactNode {
  const t = useT();
  const offers = useOffers();
  const calendar = useCalendar();

  const isLent = offers.data?.some(({ open, overtime }) => !overtime && open.some(({ endS }) => endS > nowS()));
  if (hasMachines && isLent) return <PricesStep />;
  return (
    <Loaded query={offers}>
      {() => (
        <Loaded query={calendar}>
          {({ shifts }) => <StepPanel {...lendingStep(hasMachines, shifts.length > 0, t)} />}
        </Loaded>
      )}
    </Loaded>
  );
}
