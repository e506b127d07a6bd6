import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import FileFindings from '../../inspect/FileFindings';
import { DraftField, TextField } from '../../orders/form/Field';
import { LimitFields } from '../../orders/form/LimitFields';
import { StockFields } from '../../orders/form/PartFields';
import { RouteFields } from '../../orders/form/RouteFields';
import { SupplyFields } from '../../orders/form/SupplyFields';
import { useRowEditor } from '../context';
import type { Requirements, Row } from '../model/row';

/** The requirements share the 1,000 characters of the order's note. */
const REQUIREMENT_MAX = 50;
const NOTE_MAX = 730;

function RequirementFields({ row }: { row: Row }): ReactNode {
  const t = useT();
  const editor = useRowEditor(row.key);
  const field = (name: keyof Requirements, label: string, placeholder: string, hint?: string): ReactNode => (
    <TextField
      {...{ name, label, placeholder, hint }}
      maxLength={REQUIREMENT_MAX}
      value={row.requirements[name]}
      onChange={(text) =>
        editor.changeRow(row.key, { requirements: { ...row.requirements, [name]: text }, option: '' })
      }
    />
  );

  return (
    <>
      <div className="draft-grid">
        {field(
          'finish',
          t('Finish', '表面处理'),
          t('e.g. black anodised', '如：黑色阳极氧化'),
          t('With your own times, add it as an outside step', '自填工时的，请另加外协工序'),
        )}
        {field('roughness', t('Roughness', '粗糙度'), t('e.g. Ra 1.6', '如：Ra 1.6'))}
        {field('threads', t('Threads', '螺纹'), t('e.g. 4 × M6', '如：4 × M6'))}
        {field('tolerance', t('Tightest tolerance', '最严公差'), t('e.g. 0.02 mm or H7', '如：0.02 mm 或 H7'))}
        <DraftField name="note" label={t('Note for the plant', '给工厂的备注')} kind="lines" maxLength={NOTE_MAX} />
        <DraftField name="partRevision" label={t('Drawing revision', '图纸版本')} maxLength={20} />
      </div>
      <SupplyFields />
      <LimitFields />
    </>
  );
}

function BlankAndRoute({ row }: { row: Row }): ReactNode {
  const t = useT();
  return (
    <>
      <div className="muted">
        {t(
          'Enter times only if you know them. Otherwise leave them empty, and ask plants.',
          '有把握时再填工时；不清楚就留空，直接向工厂询价。',
        )}
      </div>
      <FileFindings isUploading={useRowEditor(row.key).uploadsOf(row.key).isBusy} />
      <StockFields />
      <RouteFields />
    </>
  );
}

function ComparedQuantities({ row }: { row: Row }): ReactNode {
  const { key, compared } = row;
  const t = useT();
  const editor = useRowEditor(row.key);
  return (
    <div className="draft-grid thirds">
      {compared.map((value, index) => (
        <TextField
          key={index}
          name={`quantities.${index}`}
          label={t(`Quantity ${index + 2}`, `数量 ${index + 2}`)}
          kind="number"
          unit={t('pcs', '件')}
          value={value}
          onChange={(text) =>
            editor.changeRow(key, { compared: compared.map((old, at) => (at === index ? text : old)) })
          }
        />
      ))}
    </div>
  );
}

const FOLDS = { requirements: RequirementFields, route: BlankAndRoute, quantities: ComparedQuantities };

export type FoldName = keyof typeof FOLDS;

export default function FoldedFields({ name, row }: { name: FoldName; row: Row }): ReactNode {
  const Fields = FOLDS[name];
  return (
    <div className="draft-fields row-fold">
      <Fields row={row} />
    </div>
  );
}
