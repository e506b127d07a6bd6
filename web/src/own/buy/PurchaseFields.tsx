import { Form, Select } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import type { OwnOrderView } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { CatalogueInput } from '../../orders/form/CatalogueInput';
import { required } from '../../plant/common/fields';
import { Amount } from '../form/fields';
import { stepTitle } from '../status';
import { firstToBuy } from './purchase';

export function StockFields(): ReactNode {
  const t = useT();
  return (
    <div className="own-fields">
      <Amount name="x" unit="mm" label={t('Stock length', '毛坯长')} isRequired />
      <Amount name="y" unit="mm" label={t('Stock width', '毛坯宽')} isRequired />
      <Amount name="z" unit="mm" label={t('Stock height', '毛坯高')} isRequired />
      <Amount name="mass" unit="kg" label={t('Mass of a piece', '单件重量')} isRequired />
    </div>
  );
}

/** What the pool needs to know, and an own order lacks. With `choosesEnd`, later steps can stay at the plant. */
export function PurchaseFields({ view, choosesEnd }: { view: OwnOrderView; choosesEnd?: boolean }): ReactNode {
  const [t, names, first] = [useT(), useCatalogue(), firstToBuy(view)];
  const from = (Form.useWatch('fromStep') as number | undefined) ?? first;
  const count = Form.useWatch('stepCount') as number | undefined;
  const form = Form.useFormInstance();

  const steps = view.steps.map(({ label }, index) => ({ index, title: stepTitle(t, index, label) }));
  const starts = steps
    .slice(first)
    .map(({ index, title }) => ({ value: index, label: t(`From: ${title}`, `从${title} 起`) }));
  const ends = steps.slice(from, -1).map(({ title }, offset) => ({
    value: offset + 1,
    label: offset === 0 ? t('Only this step', '仅这一道工序') : title,
  }));
  const classes = names.classes.map(({ id }) => ({ value: id, label: names.className(id) }));
  return (
    <>
      <div className="own-fields">
        <Form.Item name="fromStep" label={t('What to buy', '外购范围')}>
          <Select options={starts} onChange={() => form.setFieldValue('stepCount', 0)} />
        </Form.Item>
        {choosesEnd && (
          <Form.Item name="stepCount" label={t('Up to', '外购到')}>
            <Select options={[...ends, { value: 0, label: t('The last step', '最后一道工序') }]} />
          </Form.Item>
        )}
        <Form.Item name="material" label={t('Material', '材料')} rules={[{ ...required(t), whitespace: true }]}>
          <CatalogueInput entries={names.materials} placeholder={t('Such as 45 or 6061', '如 45 钢、6061')} />
        </Form.Item>
      </div>
      <StockFields />
      <div className="own-fields">
        {steps.slice(from, count ? from + count : undefined).map(({ index, title }) => (
          <Form.Item
            key={index}
            name={['classes', index]}
            label={t(`${title}: machine class`, `${title}：设备类型`)}
            rules={[required(t)]}
          >
            <Select showSearch={{ optionFilterProp: 'label' }} options={classes} />
          </Form.Item>
        ))}
        <Amount name="delivery" unit="hours" label={t('Transport back', '运回本厂所需时间')} />
      </div>
    </>
  );
}
