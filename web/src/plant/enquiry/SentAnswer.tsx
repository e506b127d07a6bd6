import type { ReactNode } from 'react';
import { classId, useCatalogue } from '../../api/catalogue';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { Facts } from '../../ui/Facts';
import { answerOf, isOffered, type Part, type Question } from './parts';
import { operationName } from './StepList';
import { usePriceTexts } from './total';

function SentPrice({ question }: { question: Question }): ReactNode {
  const t = useT();
  const format = useFormat();
  const now = useNow();
  const priceTexts = usePriceTexts();
  const { fenPerPiece, estimateFen, deliveryFen, oneOffFen, leadDays, openSteps } = question.plant;

  const each = fenPerPiece ? format.money(fenPerPiece) + t(' per piece', '/件') : t('Pay by use', '按实际工时');
  const partsFen = estimateFen - deliveryFen - oneOffFen;
  const price = { quantity: question.quantity, partsFen, oneOffFen, isShare: openSteps.length > 0 };

  return (
    <>
      <b>{joined(each, leadDays > 0 && t(`lead time ${leadDays} d`, `交期 ${leadDays} 天`))}</b>
      {isOffered(question, now) && estimateFen > 0n && (
        <div className="small-print">{joined(...priceTexts(price))}</div>
      )}
    </>
  );
}

/** The plant's answer about a part, or its reason for declining. */
export function SentAnswer({ part }: { part: Part }): ReactNode {
  const t = useT();
  const format = useFormat();
  const names = useCatalogue();
  const now = useNow();
  const answer = answerOf(part);
  if (!answer) return <div className="muted">{part.questions[0]!.plant.text}</div>;

  /** A price that is on offer holds for a range of quantities. */
  function priceOf(question: Question): [string, ReactNode] {
    const { quantityMin, quantityMax, order } = question.plant;
    const isRange = isOffered(question, now) && quantityMin < quantityMax;
    const ends = isRange ? [quantityMin, quantityMax] : [question.quantity];
    const pieces = ends.map((quantity) => format.number(quantity)).join('–');
    return [`${pieces} ${t('pcs', '件')}`, order && <SentPrice question={question} />];
  }

  const offered = part.questions.find((question) => isOffered(question, now))?.plant;
  const steps = answer.order!.route.flatMap((step, index) => [
    operationName(names.className(classId(step)), answer.openSteps.includes(index), t),
    names.outsideStepName(step.outsideStep),
  ]);
  const route = [names.outsideStepName(answer.order!.outsideStepBefore), ...steps].filter(Boolean).join(' → ');
  const awaited = offered?.awaitedClassIds.map(names.className) ?? [];

  return (
    <>
      {answer.isRepeat && <div>{t('A repeat order at your last price.', '返单，沿用上次报价。')}</div>}
      <Facts
        items={[
          ...part.questions.map(priceOf),
          [t('Steps', '工序'), route],
          [t('Still unpriced', '待他厂报价'), joined(...awaited)],
          [t('One-off cost', '一次性费用'), answer.oneOffFen > 0n && format.money(answer.oneOffFen)],
          [t('Holds until', '有效期至'), offered && format.dateTime(offered.validUntilS)],
          [
            t('Raise or withdraw until', '涨价或撤回截止'),
            offered && offered.firmFromS > now && format.dateTime(offered.firmFromS),
          ],
          [t('Remark', '说明'), answer.text],
        ]}
      />
    </>
  );
}
