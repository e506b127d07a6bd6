import { LoadingOutlined } from '@ant-design/icons';
import { Alert, Button } from 'antd';
import { lazy, type ReactNode, Suspense } from 'react';
import { useCatalogue } from '../../api/catalogue';
import type { Option } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { obstacleText } from '../../orders/advice';
import { Notes, REPLACED_NOTES } from '../../orders/Notes';
import { Loading } from '../../ui/Loaded';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { Options } from './Options';
import type { Quote } from './useQuote';
import './quote.css';

const Explanation = lazy(() => import('../../orders/Explanation'));

/** Refusals that Explain has advice for. */
const EXPLAINED = ['NO_CAPACITY', 'LATER_THAN_TERMS', 'PRICE_ABOVE_TERMS'];

/** Notes that say nothing beyond the cards, each of which names its sub-lots. */
const ON_THE_CARDS = [...REPLACED_NOTES, 'SPLIT'];

interface Props {
  quote: Quote;
  isUploading: boolean;
  onChoose: (option: Option) => void;
  /** What else can be done with the part. */
  action: ReactNode;
}

function Result({ quote, isUploading, onChoose }: Props): ReactNode {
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

  // Doubtful times make every card doubtful, so that warning comes first.
  const doubts = notes.filter(({ code }) => code.startsWith('TIMES_'));
  const others = notes.filter((note) => !ON_THE_CARDS.includes(note.code) && !doubts.includes(note));
  return (
    <>
      <Notes notes={doubts} />
      <Options
        options={options}
        notes={notes}
        order={asked.order}
        disabled={!isCurrent || isUploading}
        onChoose={onChoose}
      />
      {isUploading && (
        <div className="muted">
          {t('You can choose once the drawings are uploaded.', '图纸上传完成后即可选择方案。')}
        </div>
      )}
      <Notes notes={others} />
      {notes.some(({ code }) => code === 'LATE') && advice(false)}
    </>
  );
}

/** The options for a part, or why there are none. */
export function QuotePanel(props: Props): ReactNode {
  const t = useT();
  const { quote, action } = props;
  const status = quote.isCurrent ? (
    t('From the pool’s live schedule', '基于联盟实时排产')
  ) : (
    <>
      <LoadingOutlined aria-hidden /> {t('Updating…', '正在计算…')}
    </>
  );
  return (
    <section className="quote-panel" aria-label={t('Your quote', '报价')}>
      <Result {...props} />
      <div className="row">
        {action}
        <span className="muted" role="status">
          {status}
        </span>
      </div>{' '}
    </section>
  );
}
