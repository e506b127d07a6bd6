import { Radio } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { useT } from '../../i18n';
import type { Draft } from './draft';
import { DraftField, TextField, useDraftForm } from './Field';
import { MaterialField } from './MaterialField';
import { estimateMassKg } from './materials';

/** The blank's shape, size and mass. */
export function StockFields(): ReactNode {
  const [t, { materials }, { draft, change }] = [useT(), useCatalogue(), useDraftForm()];
  const estimate = estimateMassKg(draft, materials);
  const edge = { kind: 'number', unit: 'mm' } as const;
  const massHint =
    draft.massKg === null ? (
      estimate && t('Estimated', '按尺寸估算')
    ) : (
      <button type="button" className="text-button" onClick={() => change({ massKg: null })}>
        {t('Use estimate', '恢复估算值')}
      </button>
    );
  return (
    <div className="draft-fields">
      <div className="draft-grid">
        <div className="draft-field">
          <span aria-hidden>{t('Stock', '毛坯')}</span>
          <Radio.Group
            block
            aria-label={t('Stock', '毛坯')}
            optionType="button"
            value={draft.shape}
            options={[
              { value: 'block', label: t('Block', '方料') },
              { value: 'round', label: t('Round', '圆料') },
            ]}
            onChange={({ target }) => change({ shape: target.value as Draft['shape'] })}
          />
        </div>
        <TextField
          name="massKg"
          label={t('Mass each', '单重')}
          kind="number"
          unit="kg"
          value={draft.massKg ?? `${estimate ?? ''}`}
          placeholder={t('Auto', '自动')}
          hint={massHint}
          onChange={(massKg) => change({ massKg })}
        />
      </div>
      <div className="draft-grid thirds">
        {draft.shape === 'round' && <DraftField name="diameter" label={t('Diameter', '直径')} {...edge} />}
        <DraftField name="length" label={t('Length', '长')} {...edge} />
        {draft.shape === 'block' && <DraftField name="width" label={t('Width', '宽')} {...edge} />}
        {draft.shape === 'block' && <DraftField name="height" label={t('Height', '高')} {...edge} />}
      </div>
    </div>
  );
}

/** Material, stock, quantity and due date. */
export function PartFields({ isStockOnly }: { isStockOnly?: boolean }): ReactNode {
  const t = useT();
  return (
    <div className="draft-fields">
      {isStockOnly ? (
        <MaterialField />
      ) : (
        <div className="draft-grid with-date">
          <MaterialField />
          <DraftField name="quantity" label={t('Quantity', '数量')} kind="number" unit={t('pcs', '件')} />
          <DraftField name="due" label={t('Due date', '期望交期')} kind="date" />
        </div>
      )}
      <StockFields />
    </div>
  );
}
