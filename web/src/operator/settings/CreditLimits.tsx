import { DeleteOutlined, PlusOutlined } from '@ant-design/icons';
import { Button, Form, Select } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { matches } from '../../lib/search';
import { AMOUNT_MAX_FEN, yuan } from '../../lib/units';
import { NumberField } from '../../ui/NumberField';
import { Section } from '../../ui/Section';
import { useBuyers, useCanWrite } from '../data';
import type { LimitTexts } from './policyForm';

export function CreditLimits(): ReactNode {
  const [t, canWrite, buyers = []] = [useT(), useCanWrite(), useBuyers().data];
  const limits = Form.useWatch<LimitTexts[] | undefined>('limits') ?? [];
  const taken = new Set(limits.map(({ buyer }) => buyer));
  const options = buyers.map(({ id, name }) => ({ value: id, label: `${name} (${id})`, disabled: taken.has(id) }));
  return (
    <Section
      title={t('Credit limits by buyer', '各需求方的信用额度')}
      hint={t(
        'They replace the default limit. Here, 0 means that the buyer must pay in advance.',
        '优先于默认信用额度；此处填 0 表示须先付款后下单。',
      )}
    >
      <Form.List name="limits">
        {(rows, { add, remove }) => (
          <>
            {rows.map(({ key, name }) => (
              <div key={key} className="op-limit">
                <Form.Item
                  name={[name, 'buyer']}
                  label={t('Buyer', '需求方')}
                  rules={[{ required: true, message: t('Choose a buyer.', '请选择需求方。') }]}
                >
                  <Select<string, (typeof options)[number]>
                    options={options}
                    open={canWrite && undefined}
                    showSearch={canWrite && { filterOption: (typed, option) => matches(typed, option?.label) }}
                  />
                </Form.Item>
                <NumberField
                  readOnly={!canWrite}
                  name={[name, 'limit']}
                  field={{ label: t('Own limit', '信用额度'), unit: yuan(t), max: AMOUNT_MAX_FEN }}
                />
                {canWrite && (
                  <Button
                    icon={<DeleteOutlined />}
                    aria-label={t(`Remove limit ${name + 1}`, `删除第 ${name + 1} 个额度`)}
                    onClick={() => remove(name)}
                  />
                )}
              </div>
            ))}
            {canWrite && (
              <Button icon={<PlusOutlined aria-hidden />} onClick={() => add({ limit: '' })}>
                {t('Add limit', '添加额度')}
              </Button>
            )}
            {!canWrite && rows.length === 0 && t('None.', '未单独设置。')}
          </>
        )}
      </Form.List>
    </Section>
  );
}
