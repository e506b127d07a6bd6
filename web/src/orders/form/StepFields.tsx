import { Select } from 'antd';
import type { ReactNode } from 'react';
import { entryName, useCatalogue } from '../../api/catalogue';
import { PauseRule } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { StepProgram } from '../../inspect/StepProgram';
import type { OPERATION } from './bindings';
import { CatalogueInput } from './CatalogueInput';
import type { MachineStep, OutsideStep } from './draft';
import { Field, More, TextField, useDraftForm } from './Field';
import { searchCatalogue } from './materials';

interface Props<S> {
  /** The prefix of its fields' names. */
  at: string;
  step: S;
  onChange: (step: S) => void;
}

type TextKey = 'runMin' | keyof typeof OPERATION;

export function MachineStepFields({ at, step, onChange }: Props<MachineStep>): ReactNode {
  const t = useT();
  const { classIds } = useDraftForm();
  const classes = useCatalogue().classes.filter(({ id }) => !classIds || classIds.includes(id));
  const bind = (key: TextKey) => ({
    name: `${at}.${key}`,
    value: step[key],
    onChange: (value: string) => onChange({ ...step, [key]: value }),
  });
  const minutes = { kind: 'number', unit: t('min', '分钟') } as const;
  const any = t('Any', '不限');
  const matches = (typed: string, option?: { value: string }): boolean =>
    searchCatalogue(typed, classes).some(({ id }) => id === option?.value);
  return (
    <>
      <div className="draft-grid step">
        <Field name={`${at}.className`} label={t('Machine class', '设备类型')}>
          {(control) => (
            <Select
              {...control}
              showSearch={{ filterOption: matches }}
              popupMatchSelectWidth={200}
              value={step.className}
              options={classes.map((entry) => ({ value: entry.id, label: entryName(entry, t) }))}
              onChange={(className) => onChange({ ...step, className })}
            />
          )}
        </Field>
        <TextField {...bind('runMin')} {...minutes} label={t('Time per piece', '单件工时')} />
        <TextField {...bind('setupMin')} {...minutes} label={t('Setup time', '调机时间')} />
      </div>
      <StepProgram step={step} onChange={onChange} />
      <More
        title={t('Tolerance and other requirements', '公差及其他要求')}
        names={['toleranceMm', 'axes', 'certificates', 'lotMin', 'family'].map((key) => `${at}.${key}`)}
      >
        <TextField {...bind('toleranceMm')} kind="number" unit="mm" label={t('Tolerance', '公差')} placeholder={any} />
        <TextField {...bind('axes')} kind="number" label={t('Minimum axes', '最少轴数')} placeholder={any} />
        <Field name={`${at}.certificates`} label={t('Certificates', '资质要求')}>
          {(control) => (
            <Select
              {...control}
              mode="tags"
              placeholder={any}
              notFoundContent={t('Type a name, then Enter', '输入名称后按回车')}
              tokenSeparators={[',', '，', '、']}
              value={step.certificates}
              onChange={(certificates) => onChange({ ...step, certificates })}
            />
          )}
        </Field>
        <Field name={`${at}.pause`} label={t('May pause for breaks or other work', '休息或插单时可否暂停')}>
          {(control) => (
            <Select
              {...control}
              value={step.pause}
              options={[
                { value: PauseRule.BETWEEN_PIECES, label: t('Between pieces', '做完一件后可暂停') },
                { value: PauseRule.ANYWHERE, label: t('At any time', '随时可暂停') },
                { value: PauseRule.NEVER, label: t('Never', '不可暂停') },
              ]}
              onChange={(pause) => onChange({ ...step, pause })}
            />
          )}
        </Field>
        <TextField
          {...bind('lotMin')}
          {...minutes}
          label={t('Time per lot', '整批工时')}
          hint={t('Once, whatever the quantity', '与数量无关的固定工时')}
        />
        <TextField
          {...bind('family')}
          maxLength={40}
          label={t('Setup family', '换型族')}
          hint={t('Only if a plant gave you one', '仅在工厂指定时填写')}
        />
      </More>
    </>
  );
}

export function OutsideStepFields({ at, step, onChange }: Props<OutsideStep>): ReactNode {
  const [t, { outsideSteps }, { draft }] = [useT(), useCatalogue(), useDraftForm()];
  return (
    <div className="draft-grid">
      <Field name={`${at}.name`} label={t('Process', '外协内容')}>
        {(control) => (
          <CatalogueInput
            {...control}
            entries={outsideSteps}
            value={step.name}
            placeholder={t('Heat treatment…', '热处理、阳极氧化…')}
            onChange={(name) => onChange({ ...step, name })}
          />
        )}
      </Field>
      <TextField
        name={`${at}.waitHours`}
        label={t('Turnaround', '所需时间')}
        kind="number"
        unit={t('hours', '小时')}
        hint={
          draft.supplies.outsideSteps
            ? t('The date allows for it', '计入交期')
            : t('Planned for, but not priced', '计入交期，不计入报价')
        }
        value={step.waitHours}
        onChange={(waitHours) => onChange({ ...step, waitHours })}
      />
    </div>
  );
}
