import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useNavigate } from 'react-router';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { Loaded } from '../../ui/Loaded';
import { useCalendar, useOffers } from '../common/data';
import { usePlant } from '../plants/chosen';
import { useIncomplete } from '../plants/incomplete';

/** What a plant with an empty dispatch list has to do to get work. */
export function NextStep({ hasMachines }: { hasMachines: boolean }): ReactNode {
  const [t, navigate, offers, calendar] = [useT(), useNavigate(), useOffers(), useCalendar()];
  const isDraft = useIncomplete(usePlant().id)?.isDraft;

  function step(isLent: boolean, hasShifts: boolean): [string, string, string, string] {
    if (!hasMachines) {
      return [
        t('Next: add your machines', '下一步：添加设备'),
        t('Import your machine list from Excel, or add machines one by one.', '从 Excel 导入设备台账，或逐台添加。'),
        t('Add machines', '去添加设备'),
        '/machines',
      ];
    }
    if (isLent) {
      return [
        t('No work at the moment', '暂无派工任务'),
        isDraft
          ? t(
              'Buyers can book your machines once the plant’s details are complete.',
              '工厂资料补全后，需求方才能下单。',
            )
          : t(
              'Your machines are lent. Work appears here as soon as a buyer books it.',
              '设备已共享，需求方下单后任务会自动出现在这里。',
            ),
        t('See the calendar', '查看日历'),
        '/calendar',
      ];
    }
    if (!hasShifts) {
      return [
        t('Next: set your shifts', '下一步：设置班次'),
        t('No machine time is lent yet, so nothing can be booked.', '尚未共享任何设备时间，暂时无法接单。'),
        t('Set shifts', '去设置班次'),
        '/calendar?tab=shifts',
      ];
    }
    return [
      t('Next: lend machine time', '下一步：共享设备时间'),
      t('Choose the machines that the alliance may book during your shifts.', '选择在班次时间内可供联盟排产的设备。'),
      t('Lend machines', '去共享设备'),
      '/calendar?tab=offers',
    ];
  }

  function show(isLent: boolean, hasShifts: boolean): ReactNode {
    const [title, text, action, to] = step(isLent, hasShifts);
    return (
      <div className="panel plant-empty">
        <h2>{title}</h2>
        <p>{text}</p>
        <Button type={isLent ? 'default' : 'primary'} size="large" onClick={() => void navigate(to)}>
          {action}
        </Button>
      </div>
    );
  }

  const isLent =
    offers.data?.some(({ open, overtime }) => !overtime && open.some(({ endS }) => endS > nowS())) ?? false;
  return (
    <Loaded query={offers}>
      {() => <Loaded query={calendar}>{({ shifts }) => show(isLent, shifts.length > 0)}</Loaded>}
    </Loaded>
  );
}
