import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Button, Form } from 'antd';
import { type ReactNode, useState } from 'react';
import { type CompareOwnershipResponse, RateSource } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { load, save } from '../../lib/storage';
import { faultOf } from '../../lib/units';
import { useFieldProblems } from '../../ui/fieldProblem';
import { Loaded } from '../../ui/Loaded';
import { NumberField } from '../../ui/NumberField';
import { Section } from '../../ui/Section';
import { billingService } from '../api';
import { defaultInputs, inputFields, type InputName, type Inputs, requestOf } from './assumptions';
import { CostCurve } from './CostCurve';

type Texts = Partial<Record<InputName, string>>;

function Comparison({ buyerId, defaults }: { buyerId: string; defaults: CompareOwnershipResponse }): ReactNode {
  const [t, format, [form]] = [useT(), useFormat(), Form.useForm<Texts>()];
  useFieldProblems(form);
  const [fields, storageKey] = [inputFields(t), `ownership.${buyerId}`];
  const [edits, setEdits] = useState(() => load<Partial<Inputs>>('localStorage', storageKey));
  const inputs = { ...defaultInputs(defaults), ...edits };
  const query = useQuery({
    queryKey: ['billing', 'ownership', buyerId, inputs],
    queryFn: async () => ({
      hours: inputs.hours,
      comparison: await billingService.compareOwnership(requestOf(inputs, buyerId)),
    }),
    placeholderData: keepPreviousData,
  });
  const textsOf = (values: Inputs): Texts =>
    Object.fromEntries(fields.map(([name, { unit }]) => [name, unit.show(values[name])]));

  function keep(next: Partial<Inputs> | undefined): void {
    setEdits(next);
    save('localStorage', storageKey, next);
  }
  function change(texts: Texts): void {
    const valid = fields.filter(([name, field]) => !faultOf(field, texts[name] ?? '', t));
    keep({ ...edits, ...Object.fromEntries(valid.map(([name, { unit }]) => [name, unit.read(texts[name]!)])) });
  }
  function reset(): void {
    keep(undefined);
    form.setFieldsValue(textsOf(defaultInputs(defaults)));
  }

  const [rate, used] = [format.money(defaults.sharedFenPerHour), format.number(Number(defaults.usedS) / 3600, 1)];
  const rates: Partial<Record<RateSource, string>> = {
    [RateSource.CHARGES]: t(
      `Charged in the last 12 months: ${rate}, with setup, without transport.`,
      `近 12 个月实际均价 ${rate}，含调机，不含运费。`,
    ),
    [RateSource.LIST]: t(`The alliance’s mean five-axis rate is ${rate}.`, `联盟五轴设备的平均单价为 ${rate}。`),
  };
  const help: Texts = {
    hours: defaults.actual
      ? t(
          `${used} h charged so far, or ${defaults.actual.hoursPerYear} h at that pace for a year.`,
          `已计费 ${used} 小时，折合每年 ${defaults.actual.hoursPerYear} 小时。`,
        )
      : t('An example: there are no five-axis charges yet.', '尚无五轴加工记录，默认值仅为示例。'),
    sharedFenPerHour:
      rates[defaults.rateSource] ??
      t('The alliance has no five-axis machine yet. Enter a price.', '联盟暂无五轴设备，请自行填写单价。'),
  };
  return (
    <div className="stack">
      <Loaded query={query}>{(result) => <CostCurve {...result} />}</Loaded>
      <Section
        title={t('Assumptions', '测算假设')}
        hint={t(
          'The costs of owning are illustrative. Enter your own; this browser remembers them.',
          '自购成本的默认值仅供参考，请按实际情况修改；修改保存在本浏览器中。',
        )}
        actions={
          <Button disabled={!edits} onClick={reset}>
            {t('Restore defaults', '恢复默认值')}
          </Button>
        }
      >
        <Form<Texts>
          name="ownership"
          form={form}
          layout="vertical"
          className="billing-assumptions"
          initialValues={textsOf(inputs)}
          onValuesChange={change}
        >
          {fields.map(([name, field]) => (
            <NumberField key={name} name={name} field={{ ...field, help: help[name] }} />
          ))}
        </Form>
      </Section>
    </div>
  );
}

/** A buyer's five-axis hour against owning the machine. */
export default function Ownership({ buyerId }: { buyerId: string }): ReactNode {
  // Read once per visit, so that the defaults cannot change under the form.
  const query = useQuery({
    queryKey: ['billing', 'ownership', buyerId],
    queryFn: () => billingService.compareOwnership({ buyerId }),
    staleTime: 'static',
    gcTime: 0,
  });
  return <Loaded query={query}>{(defaults) => <Comparison buyerId={buyerId} defaults={defaults} />}</Loaded>;
}
