import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { EstimateErrors, GetIndicationAccuracyResponse, IndicatedPart } from '../gen/millpool/v1/indication_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { Figures } from '../ui/Figures';
import { Fold } from '../ui/Fold';
import { Loaded } from '../ui/Loaded';
import { type Column, PlainTable } from '../ui/PlainTable';
import { Section } from '../ui/Section';
import { indicationService } from './api';

function Summary({ accuracy }: { accuracy: GetIndicationAccuracyResponse }): ReactNode {
  const t = useT();
  const format = useFormat();
  const { prices, times, measuredParts, factorPermille, collected, needed } = accuracy;

  const factor = (permille: number | bigint): string => format.number(Number(permille) / 1000, 2) + t('×', ' 倍');
  const share = (errors?: EstimateErrors): string => format.percent(errors && errors.withinRange / errors.parts);
  const progress = (key: 'prices' | 'members' | 'buyers'): string => `${collected?.[key]}/${needed?.[key]}`;
  const spread = ({ parts, withinRange, medianPermille, worstPermille }: EstimateErrors): string =>
    t(
      `${withinRange} of ${parts}. Median error ${factor(medianPermille)}, worst ${factor(worstPermille)}`,
      `${parts} 种零件中有 ${withinRange} 种。偏差中位数 ${factor(medianPermille)}，最大 ${factor(worstPermille)}`,
    );

  return (
    <Figures
      figures={[
        {
          label: t('Prices within the range', '成交价在参考区间内'),
          value: share(prices),
          note: prices ? spread(prices) : t('No answer has been booked yet', '还没有按工厂报价成交的零件'),
        },
        {
          label: t('Times within half to double', '实测工时在估算的 0.5–2 倍内'),
          value: share(times),
          note: times
            ? spread(times)
            : t(
                `Needs 30 measured parts from three plants; ${measuredParts} so far`,
                `需要 3 家工厂共 30 种零件的实测工时，现有 ${measuredParts} 种`,
              ),
        },
        {
          label: t("The alliance's price factor", '本联盟价格系数'),
          value: factorPermille ? factor(factorPermille) : '–',
          note: t(
            `Towards the next update: ${progress('prices')} prices, ${progress('members')} members, ${progress('buyers')} buyers`,
            `下次更新的进度：成交价 ${progress('prices')}，成员企业 ${progress('members')}，需求方 ${progress('buyers')}`,
          ),
        },
      ]}
    />
  );
}

function Parts({ parts }: { parts: IndicatedPart[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const label = t('Latest parts', '最近的零件');

  const price = (title: string, key: 'indicatedFen' | 'answeredFen'): Column<IndicatedPart> => ({
    title,
    isFigure: true,
    cell: (part) => (part[key] ? format.money(part[key]) : '–'),
  });
  const minutes = (title: string, key: 'estimatedMs' | 'answeredMs' | 'measuredMs'): Column<IndicatedPart> => ({
    title,
    isFigure: true,
    cell: (part) => (part[key] ? format.number(Number(part[key]) / 60_000, 1) : '–'),
  });
  const columns: Column<IndicatedPart>[] = [
    { title: t('Order', '订单'), cell: (part) => part.bookingId },
    price(t('Estimate', '估算价'), 'indicatedFen'),
    price(t("Plant's price", '工厂报价'), 'answeredFen'),
    minutes(t('Estimated min/piece', '估算（分钟/件）'), 'estimatedMs'),
    minutes(t("Plant's min/piece", '工厂填报（分钟/件）'), 'answeredMs'),
    minutes(t('Measured min/piece', '实测（分钟/件）'), 'measuredMs'),
  ];

  return (
    <Fold title={label}>
      <PlainTable label={label} columns={columns} rows={parts} />
    </Fold>
  );
}

/** How the indications compare with what plants then asked and needed. */
export function IndicationAccuracy(): ReactNode {
  const t = useT();
  const query = useQuery({
    queryKey: ['indication-accuracy'],
    queryFn: () => indicationService.getIndicationAccuracy({}),
  });

  return (
    <Section
      title={t('Accuracy of price indications', '参考价准确度')}
      hint={t(
        'Parts with a STEP model. Prices cover setup and machining.',
        '统计附有 STEP 模型的零件，价格只计调机费和加工费。',
      )}
    >
      <Loaded query={query}>
        {(accuracy) => (
          <>
            <Summary accuracy={accuracy} />
            {accuracy.parts.length > 0 && <Parts parts={accuracy.parts} />}
          </>
        )}
      </Loaded>
    </Section>
  );
}
