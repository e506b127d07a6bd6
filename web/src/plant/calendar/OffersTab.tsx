import { Button } from 'antd';
import type { ReactNode } from 'react';
import type { Offer } from '../../gen/millpool/v1/capacity_pb';
import type { Calendar } from '../../gen/millpool/v1/plant_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { useOpenDialog } from '../../ui/DialogHost';
import { Loaded } from '../../ui/Loaded';
import { Section } from '../../ui/Section';
import { useOffers } from '../common/data';
import { WeeklyOfferDialog } from './OfferDialogs';
import { OfferTable } from './OfferTable';
import { OvertimeDialog } from './OvertimeDialog';

export function OffersTab({ calendar }: { calendar: Calendar }): ReactNode {
  const [t, offers, openDialog] = [useT(), useOffers(), useOpenDialog()];
  const [lentTitle, overtimeTitle] = [t('Lent time', '共享时段'), t('Overtime', '可加班时段')];

  function show(all: Offer[]): ReactNode {
    const current = all.filter(({ standing, open }) => standing || open.some(({ endS }) => endS > nowS()));
    const [lent, overtime] = [current.filter((offer) => !offer.overtime), current.filter((offer) => offer.overtime)];
    const shifts = calendar.shifts.length > 0 ? calendar.shifts : lent.flatMap((offer) => offer.shifts);
    return (
      <div className="stack">
        <Section
          title={lentTitle}
          actions={
            <Button
              type="primary"
              onClick={() => openDialog((close) => <WeeklyOfferDialog calendar={calendar} onClose={close} />)}
            >
              {t('Lend every week', '长期共享')}
            </Button>
          }
        >
          {lent.length > 0 ? (
            <OfferTable label={lentTitle} offers={lent} />
          ) : (
            <div className="plant-empty">
              {t(
                'Nothing is lent. Lend machines every week, or drag across the board to lend a single period.',
                '尚未共享任何设备。可设置长期共享，或在看板上拖选单个时段。',
              )}
            </div>
          )}
        </Section>
        <Section
          title={overtimeTitle}
          hint={t(
            'Extra hours at a premium, used only when work needs them. Your work page shows which to staff.',
            '班次之外加价提供的时间，仅在任务需要时使用。哪天需要加班，见“任务”页。',
          )}
          actions={
            <Button onClick={() => openDialog((close) => <OvertimeDialog shifts={shifts} onClose={close} />)}>
              {t('Offer overtime', '设置加班')}
            </Button>
          }
        >
          {overtime.length > 0 && <OfferTable label={overtimeTitle} offers={overtime} />}
        </Section>
      </div>
    );
  }

  return <Loaded query={offers}>{show}</Loaded>;
}
