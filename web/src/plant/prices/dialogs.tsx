import { Alert, Form, type FormInstance, Input } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import type { PriceList, SupplyRate } from '../../gen/millpool/v1/supplies_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { CatalogueInput } from '../../orders/form/CatalogueInput';
import { profileService } from '../../profile/api';
import { NumberField } from '../../ui/NumberField';
import { useConfirmation } from '../../ui/useConfirmation';
import { Dialog } from '../common/Dialog';
import { required } from '../common/fields';
import { useValues, WriteForm } from '../common/WriteForm';
import { RateLine } from './RateLine';
import {
  faultIn,
  fieldsOf,
  type Kind,
  kindName,
  NAME_MAX,
  type NumberName,
  NUMBERS,
  paste,
  rateOf,
  ratesOf,
  type Values,
  valuesOf,
  withRates,
} from './rates';

const EXAMPLE = { pieces: 20n, kgEach: 4n };
const FAULTS_SHOWN = 5;

/** One kind of a plant's prices. */
export interface Prices {
  plantId: string;
  list: PriceList;
  kind: Kind;
}

type Editing = Prices & { onClose(): void };

interface Props<V> extends Editing {
  title: string;
  form?: FormInstance<V>;
  initial?: V;
  disabled?: boolean;
  isRemoval?: boolean;
  /** All the rates of this kind after the change. */
  change(values: V): SupplyRate[];
  children: ReactNode;
}

function PricesDialog<V extends object>(props: Props<V>): ReactNode {
  const { plantId, list, kind, title, isRemoval, change, children, ...form } = props;
  const [t, [confirmable, question]] = [useT(), useConfirmation()];
  const send = (values: V, requestId: string): Promise<unknown> =>
    confirmable(requestId, (attempt) =>
      profileService.putPriceList({ ...attempt, plantId, priceList: withRates(list, kind, change(values)) }),
    );
  return (
    <Dialog title={title} onClose={form.onClose}>
      <WriteForm
        {...form}
        action={isRemoval ? t('Remove', '删除') : t('Save', '保存')}
        isDangerous={isRemoval}
        done={t('Price list saved', '价目表已保存')}
        send={send}
      >
        {children}
        {question}
      </WriteForm>
    </Dialog>
  );
}

function Example({ rate: { fenPerKg, fenPerPiece, minimumFen } }: { rate: SupplyRate }): ReactNode {
  const [t, { money }, { pieces, kgEach }] = [useT(), useFormat(), EXAMPLE];
  const fen = pieces * (kgEach * fenPerKg + fenPerPiece);
  const terms = [
    fenPerKg > 0 && `${pieces * kgEach} ${t('kg', '公斤')} × ${money(fenPerKg)}`,
    fenPerPiece > 0 && `${pieces} ${t('pcs', '件')} × ${money(fenPerPiece)}`,
  ].filter(Boolean);
  return (
    <p className="rate-example">
      {t(`Example: ${pieces} blanks of ${kgEach} kg each`, `算例：${pieces} 件，每件毛坯 ${kgEach} 公斤`)}
      {terms.length > 0 && <span>{`${terms.join(' + ')} = ${money(fen)}`}</span>}
      <b>
        {fen < minimumFen
          ? t(`The buyer pays the minimum, ${money(minimumFen)}`, `按最低收费，需求方付 ${money(minimumFen)}`)
          : t(`The buyer pays ${money(fen)}`, `需求方付 ${money(fen)}`)}
      </b>
    </p>
  );
}

function RateName({ kind }: { kind: Kind }): ReactNode {
  const [t, names] = [useT(), useCatalogue()];
  if (kind === 'delivery')
    return (
      <Form.Item
        name="name"
        label={t('Area (optional)', '送货范围（选填）')}
        extra={t(
          'Buyers see it on the quote. Their address is not checked against it.',
          '会在报价中告知需求方；系统不会自动核对收货地址是否在范围内。',
        )}
      >
        <Input maxLength={NAME_MAX} placeholder={t('e.g. central Chongqing', '如：重庆主城区')} />
      </Form.Item>
    );
  const example =
    kind === 'materials' ? t('e.g. 40Cr', '如：40Cr、铝合金') : t('e.g. anodising', '如：热处理、阳极氧化');
  return (
    <Form.Item name="name" label={t('Name', '名称')} rules={[{ ...required(t), whitespace: true }]}>
      <CatalogueInput entries={names[kind]} placeholder={example} />
    </Form.Item>
  );
}

/** Changes `rate`, or adds one. */
export function RateDialog({ rate, ...editing }: Editing & { rate?: SupplyRate }): ReactNode {
  const [t, [form], { list, kind }] = [useT(), Form.useForm<Values>(), editing];
  const initial = rate ? valuesOf(rate) : {};
  const [rates, fields, typed] = [
    ratesOf(list, kind),
    fieldsOf(kind, t),
    { ...useValues(form, initial), leadDays: '0' },
  ];
  const change = (values: Values): SupplyRate[] =>
    rate ? rates.map((other) => (other === rate ? rateOf(values) : other)) : [...rates, rateOf(values)];
  // A rate must not become free, or in stock, by oversight.
  const hasPrice = [typed.fenPerKg, typed.fenPerPiece, typed.minimumFen].some((text) => text?.trim());
  const isOptional = (name: NumberName): boolean => name !== 'leadDays' && !fields[name].min;
  const title = kindName(kind, t) + t(' price, with VAT', '价格（含税）');
  return (
    <PricesDialog {...editing} title={title} form={form} initial={initial} disabled={!hasPrice} change={change}>
      <RateName kind={kind} />
      <div className="field-pair">
        {NUMBERS.filter((name) => kind !== 'delivery' || name !== 'leadDays').map((name) => (
          <NumberField key={name} name={name} field={fields[name]} isOptional={isOptional(name)} />
        ))}
      </div>
      {!hasPrice && (
        <p className="muted">
          {t('Enter at least one price, or 0 if it is free.', '请至少填写一项价格，免费请填 0。')}
        </p>
      )}
      {hasPrice && !faultIn(typed, kind, t) && <Example rate={rateOf(typed)} />}
    </PricesDialog>
  );
}

export function RemoveDialog({ rate, ...editing }: Editing & { rate: SupplyRate }): ReactNode {
  const [t, { list, kind }] = [useT(), editing];
  const change = (): SupplyRate[] => ratesOf(list, kind).filter((other) => other !== rate);
  return (
    <PricesDialog {...editing} isRemoval title={t('Remove this price?', '删除这项价格？')} change={change}>
      <RateLine kind={kind} rate={rate} />
      <p>{t('Jobs that you already have keep their price.', '已排到本厂的任务仍按原价执行。')}</p>
    </PricesDialog>
  );
}

export function PasteDialog(editing: Editing & { kind: Exclude<Kind, 'delivery'> }): ReactNode {
  const [t, [form], { list, kind }] = [useT(), Form.useForm<{ rows: string }>(), editing];
  const { rows } = useValues(form, { rows: '' });
  const { rates, changed, faults } = paste(rows ?? '', list[kind], kind, t);
  return (
    <PricesDialog
      {...editing}
      title={t('Paste from Excel', '从 Excel 粘贴')}
      form={form}
      disabled={faults.length > 0 || changed.length === 0}
      change={() => rates}
    >
      <Form.Item
        name="rows"
        label={t('Rows', '粘贴内容')}
        extra={t(
          'The columns are name, yuan per kg, days of lead time, yuan per piece and minimum per lot. The last two are optional. A name that is listed already gets the new price.',
          '各列依次为：名称、每公斤价格、所需天数、每件价格、每批最低收费，后两列可省略。已有的同名项目将更新价格。',
        )}
      >
        <Input.TextArea
          rows={5}
          placeholder={kind === 'materials' ? '40Cr\t6.5\t2\n6061\t28\t0' : `${t('anodising', '阳极氧化')}\t8\t3`}
        />
      </Form.Item>
      {faults.length > 0 && (
        <Alert
          type="error"
          title={faults.slice(0, FAULTS_SHOWN).map((fault) => (
            <div key={fault}>{fault}</div>
          ))}
        />
      )}
      <ul className="rate-list">
        {changed.map((rate) => (
          <li key={rate.name}>
            <RateLine kind={kind} rate={rate} />
          </li>
        ))}
      </ul>
    </PricesDialog>
  );
}
