import type { ReactNode } from 'react';
import { type Overtime, OvertimePayer } from '../gen/millpool/v1/overtime_pb';
import { type Translate, useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { Pill } from '../ui/Pill';
import './overtime.css';

function payerText(payer: OvertimePayer, t: Translate): string {
  return {
    [OvertimePayer.UNSPECIFIED]: t('No premium', '不计加班费'),
    [OvertimePayer.BUYER]: t('Borne by the buyer', '由需求方承担'),
    [OvertimePayer.OTHER_MEMBER]: t('Borne by the member that caused the delay', '由造成延误的成员企业承担'),
    [OvertimePayer.ALLIANCE]: t('Borne by the alliance', '由联盟承担'),
    [OvertimePayer.SAME_MEMBER]: t('No premium: the plant makes up its own delay', '工厂弥补自身延误，不计加班费'),
  }[payer];
}

interface Props {
  overtime: Overtime;
  /** When and on which machine. */
  title: string;
  /** The work that it is for. */
  children: ReactNode;
}

export function OvertimeLine({ overtime, title, children }: Props): ReactNode {
  const [t, format, { payer, premiumFen }] = [useT(), useFormat(), overtime];
  const [until, premium] = [format.dateTime(overtime.firmAtS), format.money(premiumFen)];
  return (
    <li className="overtime-line">
      <div className="row">
        <b>{title}</b>
        {overtime.isFirm ? (
          <Pill tone="good">{t('Firm', '已确定')}</Pill>
        ) : (
          <Pill>{t(`May change until ${until}`, `${until} 前可能调整`)}</Pill>
        )}
        {overtime.isRescue && <Pill tone="warning">{t('To keep the promise', '为保交期')}</Pill>}
        {overtime.isIdle && <Pill tone="warning">{t('No work planned now', '目前未排任务')}</Pill>}
      </div>
      <div>{children}</div>
      <div className="muted">
        {joined(
          premiumFen > 0 && payer !== OvertimePayer.SAME_MEMBER && t(`Premium ${premium}`, `加班费 ${premium}`),
          payerText(payer, t),
          premiumFen > 0 && overtime.isSettled && t('Posted', '已入账'),
        )}
      </div>
    </li>
  );
}
