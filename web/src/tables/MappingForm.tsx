import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import type { Decision, TablePreview } from '../gen/millpool/web/v1/web_pb';
import { type Translate, useT } from '../i18n';
import { Section } from '../ui/Section';
import { answersOf, keyOf, needsAnswer, remaining, valueOf } from './answers';
import { DecisionRow } from './DecisionRow';
import type { Table } from './useTable';

/** More rows of a topic than this are slow to draw on a phone. */
const ROWS_PER_STEP = 100;

function topicName(topic: string, t: Translate): string {
  const names: Record<string, string> = {
    sheets: t('Sheets', '工作表'),
    machines: t(
      'Machines: keep a name, or enter your own machines for it, “outside” or “skip”',
      '设备：可保留名称，或改填本厂设备（多台用逗号分隔）、“外协”或“跳过”',
    ),
    columns: t('Columns', '各列含义'),
    constants: t(
      'Missing columns: give one value for all rows, or map another column below',
      '缺少的列：可为所有行统一填写，或在下方指定对应的列',
    ),
    steps: t('Step names', '工序名称'),
    classes: t('Machine classes', '设备类型'),
    statuses: t('Statuses', '状态'),
    days: t('Kinds of day', '日期类型'),
  };
  return names[topic] ?? t('Special cases', '特殊情况');
}

/** The open questions, and on request everything else that was decided about a table. */
export function MappingForm({
  table,
  preview,
  onClose,
}: {
  table: Table;
  preview: TablePreview;
  onClose(): void;
}): ReactNode {
  const t = useT();
  const { decisions, choiceLists } = preview;
  const [edits, setEdits] = useState<Record<string, string>>({});
  const [questions, settled] = [remaining(decisions, edits), decisions.filter((it) => !needsAnswer(it))];
  const unread = decisions.filter(({ unconfirmed }) => unconfirmed);
  const answers = answersOf(decisions, edits);
  const [showsAll, setShowsAll] = useState(questions.length + unread.length === 0);
  const [limit, setLimit] = useState(ROWS_PER_STEP);

  const blank = questions.filter((decision) => !valueOf(decision, edits).trim()).length;
  const row = (decision: Decision): ReactNode => (
    <DecisionRow
      key={keyOf(decision)}
      decision={decision}
      choices={choiceLists[decision.choiceList]?.choices ?? []}
      value={valueOf(decision, edits)}
      onChange={(value) => setEdits({ ...edits, [keyOf(decision)]: value })}
    />
  );
  const byTopic = (some: Decision[]): ReactNode =>
    [...new Set(some.map(({ topic }) => topic))].map((topic) => {
      const rows = some.filter((decision) => decision.topic === topic);
      return (
        <div key={topic} className="decisions">
          <h3>{topicName(topic, t)}</h3>
          {rows.slice(0, limit).map(row)}
          {rows.length > limit && (
            <Button type="link" onClick={() => setLimit(limit + ROWS_PER_STEP)}>
              {t(`Show more of ${rows.length}`, `显示更多（共 ${rows.length} 项）`)}
            </Button>
          )}
        </div>
      );
    });
  return (
    <Section
      title={
        questions.length > 0
          ? t(`Questions about your table (${questions.length})`, `请确认表格中的 ${questions.length} 项内容`)
          : t('Mapping', '对应关系')
      }
      hint={t(
        'Correct any suggestion that is wrong. The mapping is kept for the next import.',
        '已填入建议，如有不对请修改。对应关系会保存下来，下次导入时自动套用。',
      )}
      actions={
        decisions.some(({ answered }) => answered) && (
          <Button onClick={table.startAgain}>{t('Ignore earlier answers', '不用以前的回答')}</Button>
        )
      }
    >
      {byTopic(questions)}
      {unread.length > 0 && (
        <div className="decisions">
          <h3>
            {t(
              `Not read (${unread.length}): if one affects quantities, times or dates, choose its meaning`,
              `以下 ${unread.length} 项不会读取：如果影响数量、工时或日期，请选择其含义`,
            )}
          </h3>
          {unread.map(row)}
        </div>
      )}
      {showsAll
        ? byTopic(settled)
        : settled.length > 0 && (
            <Button type="link" onClick={() => setShowsAll(true)}>
              {t(`Show the other columns and names (${settled.length})`, `查看其余各列和名称（${settled.length} 项）`)}
            </Button>
          )}
      <div className={unread.length > 0 ? 'import-actions at-end' : 'import-actions'}>
        <span role="status">{blank > 0 && t(`Still to fill in: ${blank}`, `还有 ${blank} 项未填写`)}</span>
        {settled.length === decisions.length && <Button onClick={onClose}>{t('Back', '返回')}</Button>}
        <Button type="primary" disabled={blank > 0 && answers.length === 0} onClick={() => table.answer(answers)}>
          {t('Confirm and preview', '确认并预览')}
        </Button>
      </div>
    </Section>
  );
}
