import { Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../i18n';
import { AMOUNT_MAX_FEN, yuan } from '../lib/units';
import { NumberField } from '../ui/NumberField';
import { inCapitals } from './money';

const TEXT_LENGTH_MAX = 500;

export function ReasonField({
  name,
  label,
  help,
  optional,
}: {
  name: string;
  label: string;
  help?: string;
  optional?: boolean;
}): ReactNode {
  const t = useT();
  const rules = [
    { required: !optional, whitespace: !optional, message: t('Give a reason.', '请填写原因。') },
    {
      max: TEXT_LENGTH_MAX,
      message: t(`Use at most ${TEXT_LENGTH_MAX} characters.`, `最多 ${TEXT_LENGTH_MAX} 个字符。`),
    },
  ];
  return (
    <Form.Item name={name} label={label} extra={help} rules={rules}>
      <Input autoComplete="off" />
    </Form.Item>
  );
}

/** A positive amount. In Chinese it is repeated in financial numerals, to compare with the bank slip. */
export function AmountField({ name, label }: { name: string; label: string }): ReactNode {
  const t = useT();
  const unit = yuan(t);
  const fen = unit.read(Form.useWatch<string | undefined>(name) ?? '');
  const help = fen <= AMOUNT_MAX_FEN ? t('', `大写：${inCapitals(BigInt(fen))}`) : '';
  return <NumberField name={name} field={{ label, unit, help, min: 1, max: AMOUNT_MAX_FEN }} />;
}
