/** The alliance's members, as a buyer names and chooses them. */

import { Select, type SelectProps } from 'antd';
import type { ReactNode } from 'react';
import { useCompany } from '../fulfilment/api';
import { withCompany } from '../lib/text';
import { usePlants } from '../orders/api';

/** Names members, one per line. */
export function useMemberNames(): (ids?: string[]) => string {
  const { data, isPending } = useCompany();
  const nameOf = (id: string): string => data?.members.find((member) => member.id === id)?.name || id;

  return (ids = []) => ids.map((id) => (isPending ? '…' : nameOf(id))).join('\n');
}

/** Names a plant with its company. */
export function useFullPlantName(): (id: string) => string {
  const [members, { plantName }] = [useCompany().data?.members, usePlants()];
  return (id) => withCompany(plantName(id), members?.find(({ plantIds }) => plantIds.includes(id))?.name);
}

export function MemberSelect(props: SelectProps<string[]>): ReactNode {
  const options = useCompany().data?.members.map(({ id, name }) => ({ value: id, label: name || id }));
  return <Select {...props} mode="multiple" showSearch={{ optionFilterProp: 'label' }} options={options} />;
}
