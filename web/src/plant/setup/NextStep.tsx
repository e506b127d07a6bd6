/** A new plant's set-up, one step at a time. Each step is done in place, and the stored data says which comes next. */

import { Button } from 'antd';
import { lazy, type ReactNode, Suspense, useState } from 'react';
import { useMay } from '../../auth/rights';
import type { Offer } from '../../gen/millpool/v1/capacity_pb';
import { Duty } from '../../gen/millpool/v1/people_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { load, save } from '../../lib/storage';
import { LinkButton } from '../../ui/LinkButton';
import { Loaded, Loading } from '../../ui/Loaded';
import { hasOnlyAName, useCalendar, useMachines, useOffers } from '../common/data';
import { usePlant } from '../plants/chosen';
import { useIncomplete } from '../plants/incomplete';
import { usePriceList } from '../prices/api';
import { SetupPanel } from './SetupPanel';

const MachineButtons = lazy(() => import('../machines/MachineButtons'));
const StartLending = lazy(() => import('../calendar/StartLending'));

function isLending(offers: Offer[]): boolean {
  return offers.some(({ open, overtime }) => !overtime && open.some(({ endS }) => endS > nowS()));
}

function NoWork({ isLent }: { isLent: boolean }): ReactNode {
  const t = useT();
  const text = useIncomplete(usePlant().id)?.isDraft
    ? t('Buyers can book your machines once the plant’s details are complete.', '工厂资料补全后，需求方才能下单。')
    : t('Your machines are lent. New work appears here.', '设备已共享，新任务会出现在这里。');

  return (
    <div className="panel plant-empty">
      <h2>{t('No work at the moment', '暂无派工任务')}</h2>
      {isLent && text}
    </div>
  );
}

function MachinesStep({ hasNames }: { hasNames: boolean }): ReactNode {
  const t = useT();

  return (
    <SetupPanel step="machines">
      <h2>{t('Which machines do you lend?', '共享哪些设备？')}</h2>
      <div className="row">
        <MachineButtons isPrimary />
        {hasNames && <LinkButton to="/machines">{t('Complete a machine', '完善已有设备')}</LinkButton>}
      </div>
    </SetupPanel>
  );
}

/** The last step, which a plant that only machines can skip. */
function PricesStep(): ReactNode {
  const t = useT();
  const { id } = usePlant();
  const key = `machining-only.${id}`;
  const [isSkipped, setSkipped] = useState(() => load<boolean>('localStorage', key));
  const isDraft = useIncomplete(id)?.isDraft;
  const isAsked = !isDraft && !isSkipped;
  const list = usePriceList(id, isAsked);

  function skip(): void {
    save('localStorage', key, true);
    setSkipped(true);
  }

  if (list.isLoading) return <Loading />;
  if (!isAsked || list.data?.revision !== 0n) return <NoWork isLent />;
  return (
    <SetupPanel step="prices">
      <h2>{t('Your machines are lent', '设备已共享')}</h2>
      <p>
        {t(
          'List prices for material and delivery to sell finished parts too.',
          '填好材料和送货价格，还能接包工包料的订单。',
        )}
      </p>
      <div className="row">
        <LinkButton type="primary" to={`/plants/${id}/prices`}>
          {t('Open the price list', '填写价目表')}
        </LinkButton>
        <Button onClick={skip}>{t('We only machine', '只做来料加工')}</Button>
      </div>
    </SetupPanel>
  );
}

/** What a plant has to do next to get work. With `isShiftsOnly`, it appears only while the shifts are missing. */
export function NextStep({ isShiftsOnly }: { isShiftsOnly?: boolean }): ReactNode {
  const t = useT();
  const isPlanner = useMay(Duty.PLANNER);
  const machines = useMachines();
  const offers = useOffers();
  const calendar = useCalendar();

  if (!machines.data || !offers.data || !calendar.data) {
    const pending = [machines, offers, calendar].find(({ data }) => !data)!;
    return !isShiftsOnly && <Loaded<unknown> query={pending}>{() => null}</Loaded>;
  }

  const isLent = isLending(offers.data);
  const described = machines.data.filter((machine) => !hasOnlyAName(machine));
  const needsShifts = !isLent && described.length > 0 && calendar.data.shifts.length === 0;
  if (isShiftsOnly && !needsShifts) return null;
  if (!isPlanner) return <NoWork isLent={isLent} />;
  if (isLent) return <PricesStep />;

  return (
    <Suspense fallback={<Loading />}>
      {described.length === 0 ? (
        <MachinesStep hasNames={machines.data.length > 0} />
      ) : (
        <SetupPanel step="shifts">
          <div className="plant-head">
            <h2>{t('When do you lend them?', '什么时间共享？')}</h2>
            {!isShiftsOnly && <LinkButton to="/machines">{t('Add more machines', '继续添加设备')}</LinkButton>}
          </div>
          <StartLending machines={described} offers={offers.data} calendar={calendar.data} />
        </SetupPanel>
      )}
    </Suspense>
  );
}
