import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Button, Checkbox, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { useCatalogue } from '../api/catalogue';
import { useWrite } from '../api/useWrite';
import type { EligiblePlant } from '../gen/millpool/v1/parts_pb';
import type { AskPlantsResponse, RowPlants } from '../gen/millpool/v1/purchase_pb';
import { useT } from '../i18n';
import { joined } from '../lib/text';
import { Refusal } from '../orders/Refusal';
import { Loaded } from '../ui/Loaded';
import { notify } from '../ui/Notice';
import { ProblemAlert } from '../ui/ProblemAlert';
import { purchaseService } from './api';
import { useContactForm } from './contact';
import { useEditor } from './context';
import { readRow } from './model/reading';
import { operationsOf, type Row } from './model/row';

const PLANTS_MAX = 3;

interface ChoiceProps {
  row: Row;
  plants: RowPlants;
  onChange: (plantIds: string[]) => void;
}

function PlantChoice({ row, plants: { eligible, plantIds, refusal }, onChange }: ChoiceProps): ReactNode {
  const t = useT();
  const names = useCatalogue();
  const editor = useEditor();

  const name = row.draft.part || names.materialName(row.draft.material);
  const chosen = eligible.filter(({ plantId }) => plantIds.includes(plantId)).map((plant) => plant.name);
  const route = operationsOf(row.draft)
    .map(({ className }) => names.className(className))
    .join(' → ');
  const describe = ({ hasMadePart, classIds }: EligiblePlant): string =>
    joined(hasMadePart && t('Has made this part', '做过该零件'), ...classIds.map(names.className));

  function doubts({ plantId, wasSilent, hasDeclined, lackingClassIds, unlisted }: EligiblePlant): string {
    // A plant that had a share of the last price needs no more than it had then.
    const hadShare = editor.storedRow(row)?.lastPrice?.plantIds.includes(plantId);
    const lacking = lackingClassIds.map((id) => names.className(id)).join(t(', ', '、'));

    return joined(
      wasSilent && t('Did not answer last time', '上次未回复'),
      hasDeclined && t('Has declined this part', '已谢绝该零件'),
      !hadShare && lacking && t(`Lacks a machine (${lacking})`, `没有${lacking}`),
      !hadShare && unlisted?.material && t('Does not list this material', '价目表中无此材料'),
    );
  }

  const isNoteworthy = ({ plantId, wasSilent, hasDeclined }: EligiblePlant): boolean =>
    wasSilent || hasDeclined || plantIds.includes(plantId);
  const noted = eligible.filter((plant) => isNoteworthy(plant) && doubts(plant));

  return (
    <div role="group" aria-label={name} className="draft-step purchase-question">
      <div>
        <b>{name}</b> {chosen.length > 0 && `→ ${chosen.join(t(', ', '、'))}`}
      </div>
      {noted.map((plant) => (
        <div key={plant.plantId} className="import-warning">
          {plant.name + t(': ', '：') + doubts(plant)}
        </div>
      ))}
      {refusal && <Refusal refusal={refusal} />}
      <details className="draft-more" open={!!refusal}>
        <summary>{t('Change the plants', '更换工厂')}</summary>
        <div className="draft-checks scrolling">
          {eligible.map((plant) => (
            <Checkbox
              key={plant.plantId}
              checked={plantIds.includes(plant.plantId)}
              disabled={plantIds.length === PLANTS_MAX && !plantIds.includes(plant.plantId)}
              onChange={({ target }) =>
                onChange(target.checked ? [...plantIds, plant.plantId] : plantIds.filter((id) => id !== plant.plantId))
              }
            >
              {plant.name}{' '}
              <span className="muted">{joined(describe(plant), !noted.includes(plant) && doubts(plant))}</span>
            </Checkbox>
          ))}
          {!readRow(row, editor.alliance, t).hasTimes && (
            <Checkbox
              checked={row.suggestsRoute}
              onChange={({ target }) => editor.changeRow(row.key, { suggestsRoute: target.checked })}
            >
              {t(`Suggest these steps: ${route}`, `建议工序：${route}`)}
            </Checkbox>
          )}
        </div>
      </details>
    </div>
  );
}

/** Sends rows to their preselected plants as one enquiry. */
export default function AskDialog({ keys, onClose }: { keys: string[]; onClose: () => void }): ReactNode {
  const t = useT();
  const editor = useEditor();
  const [ticked, setTicked] = useState<Record<number, string[]>>({});
  const [refused, setRefused] = useState<RowPlants[]>([]);
  const [sentIds, setSentIds] = useState<number[]>([]);
  const rows = editor.rows.filter(({ key, id }) => keys.includes(key) && !sentIds.includes(id));
  const orders = rows.map((row) => readRow(row, editor.alliance, t).asTyped);
  const form = useContactForm(orders, editor.get().content.number, editor.hasBookings, editor.get().purchase?.id);

  async function ask(asked: { rowId: number; plantIds?: string[] }[], preview: boolean): Promise<AskPlantsResponse> {
    await editor.flush();
    return purchaseService.askPlants({ id: editor.get().purchase?.id, rows: asked, preview });
  }

  const wanted = rows.map(({ id }) => ({ rowId: id }));
  const preview = useQuery({
    queryKey: ['purchase-plants', wanted, rows.map(({ suggestsRoute }) => suggestsRoute)],
    queryFn: () => ask(wanted, true),
    placeholderData: keepPreviousData,
    gcTime: 0,
  });

  const choices = (preview.data?.rows ?? []).map((plants) => ({
    ...plants,
    plantIds: (ticked[plants.rowId] ?? plants.plantIds).filter((id) =>
      plants.eligible.some((one) => one.plantId === id),
    ),
    refusal: plants.refusal ?? refused.find(({ rowId }) => rowId === plants.rowId)?.refusal,
  }));
  const questions = choices.flatMap(({ rowId, plantIds }) => (plantIds.length > 0 ? { rowId, plantIds } : []));

  const write = useWrite<void, AskPlantsResponse>(async () => {
    editor.change({ number: form.number });
    for (const { key } of rows) {
      editor.changeDraft(key, form.contact);
      editor.changeRow(key, { option: '' });
    }

    const response = await ask(questions, false);
    await Promise.all([form.keep(), editor.refresh()]);
    return response;
  });

  async function send(): Promise<void> {
    const response = form.check() && (await write.run());
    if (!response) return;

    const failed = response.rows.filter(({ refusal }) => refusal);
    const sent = response.rows.filter(({ refusal }) => !refusal).map(({ rowId }) => rowId);
    if (sent.length > 0) notify(t(`Parts sent to plants: ${sent.length}`, `已发出询价，共 ${sent.length} 项`));
    if (failed.length === 0) return onClose();

    setRefused(failed);
    setSentIds([...sentIds, ...sent]);
  }

  const isReady = questions.length > 0 && !preview.isPlaceholderData;
  const footer = (
    <>
      <ProblemAlert problem={write.problem} style={{ textAlign: 'left' }} />
      <Button type="primary" disabled={!isReady} loading={write.pending} onClick={send}>
        {t('Send the enquiry', '发出询价')}
      </Button>
    </>
  );

  function choiceFor(row: Row): ReactNode {
    const plants = choices.find(({ rowId }) => rowId === row.id);
    const tick = (plantIds: string[]): void => setTicked({ ...ticked, [row.id]: plantIds });
    return plants && <PlantChoice key={row.key} row={row} plants={plants} onChange={tick} />;
  }

  return (
    <Modal
      open
      title={t('Ask plants for prices', '向工厂询价')}
      className="draft-dialog"
      mask={{ closable: false }}
      footer={footer}
      onCancel={onClose}
    >
      <div className="draft-fields">
        <div className="muted">
          {t(
            'Plants see your drawings and contact until their time to answer ends. If one lacks a step, the pool may ask further plants about it, but none that you exclude.',
            '工厂仅在回复期限内可查看图纸和联系方式。工厂做不了的工序，系统可能另向其他工厂询价，您排除的企业除外。',
          )}
        </div>
        <Loaded query={preview}>{() => rows.map(choiceFor)}</Loaded>
        {form.fields}
      </div>
    </Modal>
  );
}
