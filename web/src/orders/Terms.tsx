import type { ReactNode } from 'react';
import type { CommercialTerms } from '../gen/millpool/v1/terms_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { lineTerms, termFacts } from './termFacts';

interface Props {
  terms: CommercialTerms | undefined;
  isHourly?: boolean;
  /** False for a booking whose price has no other costs. */
  hasLines?: boolean;
}

/** The terms that bind a booking, or will. */
export function Terms({ terms, isHourly, hasLines = true }: Props): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const byUse = [
    t('Pay by use', '按用量计费'),
    t(
      'The time used is charged, up to the promised price. Work at a fixed price is charged by good pieces.',
      '按实际工时结算，不超过承诺价；约定固定单价的，按合格件数结算。',
    ),
  ];
  const byTime = [
    t('Pay by the slot', '按时段计费'),
    t(
      'The whole slot is charged, even if you do not use it. Downtime and time that other work takes are not.',
      '无论是否使用，均按整个时段计费；设备停机或被其他任务占用的时间不计费。',
    ),
  ];
  const facts = [isHourly ? byTime : byUse, ...termFacts(terms, t, format)];
  if (!isHourly && hasLines) facts.push(lineTerms(t));

  return (
    <ul className="term-list" aria-label={t('Terms', '商务条款')}>
      {facts.map(([label, text]) => (
        <li key={label}>
          <strong>{label}</strong>
          {t(': ', '：')}
          {text}
        </li>
      ))}
    </ul>
  );
}
