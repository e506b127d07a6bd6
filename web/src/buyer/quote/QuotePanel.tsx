import { CheckCircleFilled, EditOutlined, LoadingOutlined } from '@ant-design/icons';
import { Alert, Button } from 'antd';
import { lazy, type ReactNode, Suspense } from 'react';
import { useCatalogue } from '../../api/catalogue';
import type { Option } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { obstacleText } from '../../orders/advice';
import { machineStep } from '../../orders/form/draft';
import { useDraftForm } from '../../orders/form/Field';
import { Notes, REPLACED_NOTES } from '../../orders/Notes';
import { Loading } from '../../ui/Loaded';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { Options } from './Options';
import type { Quote } from './useQuote';

const Explanation = lazy(() => import('../../orders/Explanation'));

/** Refusals that Explain has advice for. */
const EXPLAINED = ['NO_CAPACITY', 'LATER_THAN_TERMS', 'PRICE_ABOVE_TERMS'];

/** What is still needed for a quote. */
function Checklist(): ReactNode {
  const [t, { missing, errors, change }] = [useT(), useDraftForm()];
  const open = [...missing, ...Object.keys(errors)];
  const needs: [RegExp, string][] = [
    [/^material/, t('Material', '材料')],
    [/^(length|width|height|diameter|massKg)/, t('Stock size', '毛坯尺寸')],
    [/^(quantity|due)/, t('Quantity and due date', '数量和期望交期')],
    [/^steps/, t('Time for each step', '各工序的工时')],
  ];
  const isBlank = ['material', 'length', 'quantity'].every((field) => missing.includes(field));
  const example = {
    material: '6061',
    shape: 'block',
    length: '150',
    width: '80',
    height: '25',
    quantity: '60',
  } as const;
  return (
    <div className="panel quote-empty">
      <h3>{t('Your price and date appear here', '填好以下几项，即刻显示价格和交期')}</h3>
      <ul>
        {needs.map(([fields, label]) => {
          const isDone = !open.some((field) => fields.test(field));
          return (
            <li key={label} className={isDone ? 'done' : undefined}>
              {isDone ? (
                <CheckCircleFilled aria-label={t('Done:', '已填：')} />
              ) : (
                <EditOutlined aria-label={t('Needed:', '待填：')} />
              )}{' '}
              {label}
            </li>
          );
        })}
      </ul>
      {Object.keys(errors).length > 0 && (
        <div className="late">{t('Correct the fields marked in red.', '请更正标红的内容。')}</div>
      )}
      {isBlank && (
        <Button onClick={() => change({ ...example, massKg: null, steps: [machineStep({ runMin: '7.5' })] })}>
          {t('Try an example', '填入示例')}
        </Button>
      )}
    </div>
  );
}

interface Props {
  quote: Quote;
  isComplete: boolean;
  isUploading: boolean;
  onChoose: (option: Option) => void;
  onKeep: (where: 'basket' | 'quotation') => void;
}

function Result({ quote, isUploading, onChoose, onKeep }: Props): ReactNode {
  const [t, names] = [useT(), useCatalogue()];
  const { asked, response, problem, isCurrent } = quote;
  const advice = (remediesOnly: boolean): ReactNode =>
    asked &&
    isCurrent && (
      <div className="panel">
        <Suspense fallback={<Loading />}>
          <Explanation about={{ order: asked.order }} version={asked.key} remediesOnly={remediesOnly} />
        </Suspense>
      </div>
    );
  if (problem) {
    // Lent time and price lists can change while the order stays the same.
    const mayPass = !problem.field || problem.field.startsWith('order.supplies') || EXPLAINED.includes(problem.reason);
    return (
      <>
        <ProblemAlert
          problem={problem}
          style={{ margin: 0 }}
          onRetry={mayPass ? () => void quote.refresh() : undefined}
        />
        {EXPLAINED.includes(problem.reason) && advice(false)}
      </>
    );
  }
  if (!response || !asked) return <Loading />;
  const { options, obstacles, notes } = response;
  if (options.length === 0) {
    const reasons = obstacles.map((obstacle, index) => <div key={index}>{obstacleText(obstacle, t, names)}</div>);
    const closed = t(
      'Suitable machines exist, but none has time on offer.',
      '联盟有合适的设备，但目前都没有共享时段。',
    );
    return (
      <>
        <Alert
          type="warning"
          showIcon
          title={t('No machine can make this yet', '暂无设备可以承接')}
          description={reasons.length ? reasons : closed}
          action={
            <Button size="small" onClick={() => void quote.refresh()}>
              {t('Try again', '重试')}
            </Button>
          }
        />
        {advice(true)}
      </>
    );
  }
  return (
    <>
      <Options options={options} order={asked.order} disabled={!isCurrent || isUploading} onChoose={onChoose}>
        <div className="draft-grid">
          <Button disabled={isUploading} onClick={() => onKeep('basket')}>
            {t('Add to basket', '加入采购清单')}
          </Button>
          <Button disabled={isUploading} onClick={() => onKeep('quotation')}>
            {t('Create quotation', '生成报价单')}
          </Button>
        </div>
      </Options>
      {isUploading && (
        <div className="muted">
          {t('You can choose once the drawings are uploaded.', '图纸上传完成后即可选择方案。')}
        </div>
      )}
      <Notes notes={notes.filter(({ code }) => !REPLACED_NOTES.includes(code))} />
      {notes.some(({ code }) => code === 'LATE') && advice(false)}
    </>
  );
}

/** The options for the draft, or why there are none. */
export function QuotePanel(props: Props): ReactNode {
  const t = useT();
  const { quote, isComplete } = props;
  const status = quote.isCurrent ? (
    t('From the pool’s live schedule', '基于联盟实时排产')
  ) : (
    <>
      <LoadingOutlined aria-hidden /> {t('Updating…', '正在计算…')}
    </>
  );
  return (
    <section className="quote-panel" aria-label={t('Your quote', '报价')}>
      <div className="quote-head">
        <h2>{t('Your quote', '报价')}</h2>
        <span className="muted" role="status">
          {isComplete && status}
        </span>
      </div>
      {isComplete ? <Result {...props} /> : <Checklist />}
    </section>
  );
}
