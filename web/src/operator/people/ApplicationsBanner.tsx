import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { PersonStatus } from '../../gen/millpool/v1/people_pb';
import { useT } from '../../i18n';
import { usePeople } from '../data';

export function ApplicationsBanner(): ReactNode {
  const t = useT();
  const count = usePeople().data?.filter(({ status }) => status === PersonStatus.APPLIED).length;
  if (!count) return null;
  const english = count === 1 ? '1 application is waiting' : `${count} applications are waiting`;
  return (
    <div role="status" className="op-banner no-print">
      <Link to="/people">{t(english, `有 ${count} 条需求方申请待审批`)}</Link>
    </div>
  );
}
