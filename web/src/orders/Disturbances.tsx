import type { ReactNode } from 'react';
import { type Disturbance, DisturbanceKind } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';

/** What has disturbed an order, newest first. */
export function Disturbances({ disturbances }: { disturbances: Disturbance[] }): ReactNode {
  const [t, format, server] = [useT(), useFormat(), useServerText()];
  if (disturbances.length === 0) return null;
  const kinds: Partial<Record<DisturbanceKind, string>> = {
    [DisturbanceKind.BREAKDOWN]: t('Machine breakdown', '设备故障'),
    [DisturbanceKind.OVERRUN]: t('Work took longer', '加工超时'),
    [DisturbanceKind.SCRAP]: t('Pieces scrapped', '工件报废'),
    [DisturbanceKind.OFFER_WITHDRAWN]: t('Machine time withdrawn', '共享时段被收回'),
    [DisturbanceKind.LATE_PART]: t('Part arrived late', '工件未按时到位'),
  };
  // These are stored under the nearest kind, mostly as withdrawn machine time.
  const causes: Record<string, string> = {
    'disturbance-job-declined': t('Job not accepted', '工厂未接单'),
    'disturbance-job-taken-back': t('Job given back', '工厂退单'),
    'disturbance-job-stopped': t('Job stopped', '任务中止'),
    'disturbance-earlier-job-stopped': t('Job stopped', '任务中止'),
    'disturbance-member-inactive': t('Plant unavailable', '工厂停止接单'),
    'disturbance-material-missing': t('Material missing', '来料未到'),
    'disturbance-pieces-lost': t('Pieces lost', '工件丢失'),
    'disturbance-new-times': t('New times agreed', '工时已调整'),
    'disturbance-report-withdrawn': t('Report withdrawn', '报工已撤回'),
  };
  return (
    <section className="panel">
      <h2>{t('Disturbances', '异常记录')}</h2>
      <ul className="event-list">
        {disturbances
          .slice()
          .reverse()
          .map(({ kind, atS, operation, reason, typedReason }, index) => (
            <li key={index}>
              <strong>{causes[typedReason?.id ?? ''] ?? kinds[kind] ?? t('Disturbance', '异常')}</strong>{' '}
              <span className="muted">
                {t(`Operation ${operation + 1}`, `工序 ${operation + 1}`)} · {format.dateTime(atS)}
              </span>
              <div>{server.text(reason, typedReason)}</div>
            </li>
          ))}
      </ul>
    </section>
  );
}
