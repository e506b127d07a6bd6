import { DeleteOutlined, PlusOutlined } from '@ant-design/icons';
import { Button, Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { NumberField } from '../../ui/NumberField';
import { Section } from '../../ui/Section';
import { useCanWrite } from '../data';
import { type FactorTexts, KG_PER_KWH, YEAR } from './policyForm';

const EMPTY: FactorTexts = { region: '', year: '', factor: '', basis: '', source: '' };

export function GridFactors(): ReactNode {
  const [t, canWrite] = [useT(), useCanWrite()];
  const text = (name: (string | number)[], label: string, min: number, max: number): ReactNode => {
    const message = t(`Use ${min} to ${max} characters.`, `请输入 ${min} 至 ${max} 个字符。`);
    return (
      <Form.Item name={name} label={label} rules={[{ required: min > 0, whitespace: min > 0, max, message }]}>
        <Input readOnly={!canWrite} autoComplete="off" />
      </Form.Item>
    );
  };
  return (
    <Section
      title={t('Grid emission factors', '电网排放因子')}
      hint={t(
        "Carbon figures use the latest year of each plant's region. A region without a factor counts as zero.",
        '碳排放按工厂所在区域最新年份的因子计算；没有因子的区域按零计。',
      )}
    >
      <Form.List name="factors">
        {(rows, { add, remove }) => (
          <>
            {rows.map(({ key, name }) => (
              <div key={key} className="op-factor">
                {text([name, 'region'], t('Region', '区域'), 1, 40)}
                <NumberField
                  readOnly={!canWrite}
                  name={[name, 'year']}
                  field={{ label: t('Year', '年份'), unit: YEAR, min: 1990, max: 2200 }}
                />
                <NumberField
                  readOnly={!canWrite}
                  name={[name, 'factor']}
                  field={{ label: t('Factor', '因子'), unit: KG_PER_KWH, max: 5e6 }}
                />
                {text([name, 'basis'], t('Basis', '口径'), 0, 200)}
                {text([name, 'source'], t('Source', '数据来源'), 1, 200)}
                {canWrite && (
                  <Button
                    icon={<DeleteOutlined />}
                    aria-label={t(`Remove factor ${name + 1}`, `删除第 ${name + 1} 个因子`)}
                    onClick={() => remove(name)}
                  />
                )}
              </div>
            ))}
            {canWrite && (
              <Button icon={<PlusOutlined aria-hidden />} onClick={() => add({ ...EMPTY })}>
                {t('Add factor', '添加因子')}
              </Button>
            )}
          </>
        )}
      </Form.List>
    </Section>
  );
}
