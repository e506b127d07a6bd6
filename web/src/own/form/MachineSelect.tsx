import { Select, type SelectProps } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { useMachines } from '../../plant/common/data';

interface Props extends SelectProps<string> {
  /** The machines that a step's routing names, which come first. */
  eligible?: string[];
  except?: string;
}

/** Chooses one of the plant's machines. */
export function MachineSelect({ eligible, except, ...select }: Props): ReactNode {
  const t = useT();
  const { compare } = new Intl.Collator('zh', { numeric: true });
  const all = (useMachines().data ?? [])
    .filter(({ id }) => id !== except)
    .map(({ id, name }) => ({ value: id, label: name }))
    .sort((a, b) => compare(a.label, b.label));

  const groups =
    eligible &&
    [
      { label: t('In the routing', '工艺路线中的设备'), options: all.filter(({ value }) => eligible.includes(value)) },
      { label: t('Other machines', '其他设备'), options: all.filter(({ value }) => !eligible.includes(value)) },
    ].filter(({ options }) => options.length > 0);

  return <Select {...select} showSearch={{ optionFilterProp: 'label' }} options={groups ?? all} />;
}
