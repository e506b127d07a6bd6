import { Button, Radio } from 'antd';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { newRequestId, useWrite } from '../../api/useWrite';
import { Objective } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { objectiveName, OBJECTIVES } from '../quote/objectives';
import { uploadAll, withDrawings } from './drawings';
import { type Line, oneList } from './lines';
import { listService } from './lists';

interface Props {
  name: string;
  lines: Line[];
  disabled: boolean;
  saveMapping(): Promise<void>;
  onPlanning(listId: string): void;
}

/** Uploads the drawings of new lines, and passes the lines to the server as one list. */
export function PlanLines({ name, lines, disabled, saveMapping, onPlanning }: Props): ReactNode {
  const t = useT();
  const [objective, setObjective] = useState(Objective.CHEAPEST);
  const [percent, setPercent] = useState<number>();
  const stop = useRef<AbortController>(undefined);
  useEffect(() => () => stop.current?.abort(), []);
  const taken = oneList(lines);
  const plan = useWrite<void, void>(async () => {
    const { signal } = (stop.current = new AbortController());
    await uploadAll(
      taken.flatMap(({ drawings }) => drawings),
      signal,
      (share) => setPercent(Math.floor(100 * share)),
    ).finally(() => setPercent(undefined));
    // Now, because the list can be booked later without its files.
    await saveMapping();
    const orders = taken.map(({ row, drawings }) => ({
      requestId: row.requestId,
      order: withDrawings(row.order!, drawings),
    }));
    const listId = newRequestId();
    await listService.planOrderList({ listId, name: [...name].slice(0, 200).join(''), orders, objective }, { signal });
    onPlanning(listId);
  });
  return (
    <>
      {!stop.current?.signal.aborted && <ProblemAlert problem={plan.problem} style={{ width: '100%', margin: 0 }} />}
      {taken.length < lines.length && (
        <span className="import-warning">
          {t(
            `One list holds the ${taken.length} most urgent orders. Book them, then come back for the rest.`,
            `一批只能容纳交期最早的 ${taken.length} 个订单。下单后请返回表格，继续提交其余订单。`,
          )}
        </span>
      )}
      {percent === undefined ? (
        <Radio.Group
          aria-label={t('Prefer', '优先方案')}
          optionType="button"
          disabled={plan.pending}
          value={objective}
          options={OBJECTIVES.map((value) => ({ value, label: objectiveName(value, t) }))}
          onChange={({ target }) => setObjective(target.value as Objective)}
        />
      ) : (
        <>
          <span role="status">{t(`Uploading drawings: ${percent}%`, `正在上传图纸：${percent}%`)}</span>
          <Button onClick={() => stop.current?.abort()}>{t('Stop', '停止')}</Button>
        </>
      )}
      <Button
        type="primary"
        disabled={disabled || taken.length === 0}
        loading={plan.pending}
        onClick={() => void plan.run()}
      >
        {t(`Quote selected (${taken.length})`, `报价（${taken.length} 个）`)}
      </Button>
    </>
  );
}
