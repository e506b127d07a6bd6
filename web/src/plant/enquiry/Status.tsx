import type { ReactNode } from 'react';
import { EnquiryStage } from '../../gen/millpool/v1/parts_pb';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { Pill } from '../../ui/Pill';
import { isDue, isOffered, type Question } from './parts';

/** Where a part, or a whole enquiry, stands for the plant. */
export function Status({ questions }: { questions: Question[] }): ReactNode {
  const t = useT();
  const now = useNow();
  const has = (stage: EnquiryStage): boolean => questions.some(({ plant }) => plant.stage === stage);

  if (questions.some(isDue)) return <Pill tone="warning">{t('To answer', '待报价')}</Pill>;
  if (has(EnquiryStage.BOOKED)) return <Pill tone="good">{t('Booked', '已下单')}</Pill>;
  if (questions.some((question) => isOffered(question, now))) return <Pill tone="info">{t('Answered', '已报价')}</Pill>;
  if (has(EnquiryStage.ANSWERED)) return <Pill>{t('Not booked', '未成交')}</Pill>;
  return <Pill>{has(EnquiryStage.DECLINED) ? t('Declined', '已谢绝') : t('Closed', '已结束')}</Pill>;
}
