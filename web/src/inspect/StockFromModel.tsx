import { CheckOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import { type ReactNode, useEffect, useEffectEvent, useState } from 'react';
import { useCatalogue } from '../api/catalogue';
import { useT } from '../i18n';
import type { Draft, DraftDrawing } from '../orders/form/draft';
import { useDraftForm } from '../orders/form/Field';
import { densityOf } from '../orders/form/materials';
import { Amount } from './Amount';
import { ALLOWANCE_MM, stockOf } from './fill';
import type { Model } from './findings';
import { ModelView } from './ModelView';
import { Unfinished } from './Status';
import { useInspection } from './useInspection';

function StockChoice({ model }: { model: Model }): ReactNode {
  const [t, { draft, change }] = [useT(), useDraftForm()];
  const [allowanceMm, setAllowanceMm] = useState(ALLOWANCE_MM);
  const shapes: [Draft['shape'], Draft['shape']] = model.round ? ['round', 'block'] : ['block', 'round'];
  const isUsed = (shape: Draft['shape']): boolean =>
    Object.entries(stockOf(model, shape, allowanceMm)).every(
      ([key, value]) => value === null || draft[key as keyof Draft] === value,
    );
  const fillIfBlank = useEffectEvent(() => {
    const isBlank = !(draft.length || draft.width || draft.height || draft.diameter);
    if (isBlank && !model.assembly && !model.incomplete)
      change({ ...stockOf(model, shapes[0], allowanceMm), massKg: draft.massKg });
  });
  useEffect(() => fillIfBlank(), []);
  return (
    <div className="finding-row">
      <Amount
        label={t('Allowance per side', '单边余量')}
        unit="mm"
        initial={ALLOWANCE_MM}
        max={100}
        onChange={(mm) => {
          if (isUsed(draft.shape)) change(stockOf(model, draft.shape, mm));
          setAllowanceMm(mm);
        }}
      />
      {shapes.map((shape) => {
        const stock = stockOf(model, shape, allowanceMm);
        const { diameter, length, width, height } = stock;
        return (
          <Button
            key={shape}
            aria-pressed={isUsed(shape)}
            icon={isUsed(shape) && <CheckOutlined aria-hidden />}
            onClick={() => change(stock)}
          >
            {shape === 'round'
              ? `${t('Use bar', '用圆料')} Φ${diameter} × ${length}`
              : `${t('Use block', '用方料')} ${length} × ${width} × ${height}`}
          </Button>
        );
      })}
      {!isUsed(draft.shape) && (
        <span className="finding-unused">
          {t('The stock below is not from this model', '下方毛坯尺寸并非取自此模型')}
        </span>
      )}
    </div>
  );
}

/** An uploaded STEP file, which fills in the stock unless a size has been typed. */
export function StockFromModel({ file }: { file: DraftDrawing }): ReactNode {
  const [{ draft }, { materials }] = [useDraftForm(), useCatalogue()];
  const inspection = useInspection('/inspections', { drawings: [file] });
  const finding = inspection.findings?.[0];
  return (
    <div className="finding" role="group" aria-label={file.name}>
      <strong>{file.name}</strong>
      <Unfinished inspection={inspection} />
      {finding && <ModelView finding={finding} density={densityOf(draft.material, materials)} />}
      {finding?.model && <StockChoice model={finding.model} />}
    </div>
  );
}
