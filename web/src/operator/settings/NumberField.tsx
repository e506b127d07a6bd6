import { Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { useCanWrite } from '../data';
import { faultOf, type PolicyField } from './policyFields';

interface Props {
  name: (string | number)[];
  field: Omit<PolicyField, 'path' | 'help'> & { help?: string };
}

/** A number in a human unit. It is a text field, so that a value out of range is explained instead of replaced. */
export function NumberField({ name, field }: Props): ReactNode {
  const [t, canWrite] = [useT(), useCanWrite()];
  function validator(_: unknown, text = ''): Promise<void> {
    const fault = faultOf(field, text, t);
    return fault ? Promise.reject(new Error(fault)) : Promise.resolve();
  }
  const label = (
    <>
      {field.label}
      <span className="visually-hidden"> {field.unit.name}</span>
    </>
  );
  return (
    <Form.Item name={name} label={label} extra={field.help} rules={[{ validator }]}>
      <Input readOnly={!canWrite} autoComplete="off" suffix={<span className="muted">{field.unit.name}</span>} />
    </Form.Item>
  );
}
