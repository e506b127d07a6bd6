import { Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../i18n';
import { faultOf, type Quantity } from '../lib/units';

interface Props {
  name: string | (string | number)[];
  field: Quantity;
  readOnly?: boolean;
  placeholder?: string;
  /** An empty field is asked for, instead of being given its range. */
  isRequired?: boolean;
  /** An empty field is accepted. */
  isOptional?: boolean;
}

/** A number in a human unit. It is a text field, so that a value out of range is explained instead of replaced. */
export function NumberField({ name, field, readOnly, placeholder, isRequired, isOptional }: Props): ReactNode {
  const t = useT();
  function validator(_: unknown, text = ''): Promise<void> {
    if (isOptional && !text.trim()) return Promise.resolve();

    const fault = isRequired && !text.trim() ? t('Fill this in.', '请填写此项。') : faultOf(field, text, t);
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
      <Input
        readOnly={readOnly}
        placeholder={placeholder}
        autoComplete="off"
        suffix={<span className="muted">{field.unit.name}</span>}
      />
    </Form.Item>
  );
}
