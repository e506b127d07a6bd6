import { useQuery } from '@tanstack/react-query';
import { Alert, Button, Form } from 'antd';
import { type ReactNode, useRef, useState } from 'react';
import { type Problem, problemOf } from '../../api/problem';
import { useWrite } from '../../api/useWrite';
import type { Policy } from '../../gen/millpool/v1/admin_pb';
import { useT } from '../../i18n';
import { useFieldProblems } from '../../ui/fieldProblem';
import { Loaded } from '../../ui/Loaded';
import { NumberField } from '../../ui/NumberField';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { Section } from '../../ui/Section';
import { adminService, useCanWrite } from '../data';
import { commercialGroup } from './commercialFields';
import { CreditLimits } from './CreditLimits';
import { fulfilmentFields, workingHoursGroup } from './fulfilmentFields';
import { FulfilmentRules } from './FulfilmentRules';
import { GridFactors } from './GridFactors';
import { type PolicyGroup, policyGroups } from './policyFields';
import { PolicyFile } from './PolicyFile';
import { policyOf, type PolicyTexts, rebased, textsOf } from './policyForm';

const FORM_NAME = 'policy';

async function fetchPolicy(): Promise<Policy> {
  return (await adminService.getPolicy({})).policy!;
}

function Group({ group }: { group: PolicyGroup }): ReactNode {
  const canWrite = useCanWrite();
  return (
    <Section title={group.title} hint={group.hint}>
      <div className="op-fields">
        {group.fields.map((field) => (
          <NumberField key={field.path} name={['numbers', field.path]} field={field} readOnly={!canWrite} />
        ))}
      </div>
    </Section>
  );
}

function PolicyForm({ loaded }: { loaded: Policy }): ReactNode {
  const [t, canWrite, [form]] = [useT(), useCanWrite(), Form.useForm<PolicyTexts>()];
  // The policy that the edits started from; a background refresh must not replace them.
  const [base, setBase] = useState(loaded);
  const [state, setState] = useState<'unchanged' | 'edited' | 'saved' | 'conflict'>('unchanged');
  const [problem, setProblem] = useState<Problem>();
  const showAtField = useFieldProblems(form);
  const advanced = useRef<HTMLDetailsElement>(null);

  const commercial = commercialGroup(t);
  const hours = workingHoursGroup(t);
  const groups = policyGroups(t);
  const fields = [commercial, hours, ...groups].flatMap((group) => group.fields).concat(fulfilmentFields(t));

  function show(policy: Policy, next: typeof state, texts = textsOf(policy, fields)): void {
    setBase(policy);
    setState(next);
    setProblem(undefined);
    form.setFieldsValue(texts);
  }

  function rebase(latest: Policy, next: typeof state): void {
    show(
      latest,
      next,
      rebased(textsOf(base, fields), form.getFieldsValue(true) as PolicyTexts, textsOf(latest, fields)),
    );
  }

  /** Opens the advanced settings if they hold this field, so that its error can be seen and focused. */
  function reveal(name: string | (string | number)[]): void {
    const input = document.getElementById([FORM_NAME, name].flat().join('_'));
    if (advanced.current?.contains(input)) advanced.current.open = true;
  }

  function onRefusal(refusal: Problem): void {
    if (refusal.reason === 'REVISION_MISMATCH') {
      fetchPolicy().then(
        (latest) => rebase(latest, 'conflict'),
        (error) => setProblem(problemOf(error)),
      );
      return;
    }
    const field = fields.find(({ path }) => `policy.${path}` === refusal.field);
    const name = refusal.field.includes('webhook_origins') ? 'origins' : field && ['numbers', field.path];
    if (name) reveal(name);
    if (!showAtField(refusal, name)) setProblem(refusal);
  }

  const write = useWrite(
    (policy: Policy, requestId) => adminService.putPolicy({ requestId, policy, expectedRevision: policy.revision }),
    onRefusal,
  );

  async function save(texts: PolicyTexts): Promise<void> {
    setProblem(undefined);
    const saved = (await write.run(policyOf(base, texts, fields)))?.policy;
    if (saved) show(saved, 'saved');
  }

  const isEdited = state === 'edited' || state === 'conflict';
  const conflict = t(
    'Someone else has changed the policy. Their changes are now in the form, together with yours. Check it and save again.',
    '其他人刚刚修改了规则。表单已合并对方的修改并保留了您的输入，请核对后再次保存。',
  );
  return (
    <Form<PolicyTexts>
      name={FORM_NAME}
      form={form}
      layout="vertical"
      requiredMark={false}
      className="stack"
      initialValues={textsOf(base, fields)}
      onValuesChange={() => setState('edited')}
      onFinish={(texts) => canWrite && void save(texts)}
      onFinishFailed={({ errorFields }) => errorFields.forEach(({ name }) => reveal(name))}
      scrollToFirstError={{ block: 'center', scrollMode: 'always', focus: true }}
    >
      <Group group={commercial} />
      <CreditLimits />
      <Group group={hours} />
      <details ref={advanced} className="fold">
        <summary>
          {t('Advanced settings: deadlines, planning, transport and records', '高级设置：时限、排产、运输与记录')}
        </summary>
        <div className="stack">
          <FulfilmentRules onRestored={(latest) => rebase(latest, isEdited ? 'edited' : 'saved')} />
          {groups.map((group, index) => (
            <Group key={index} group={group} />
          ))}
          <GridFactors />
          <PolicyFile policy={base} fields={fields} onRestored={(policy) => show(policy, 'saved')} />
        </div>
      </details>
      {canWrite && (
        <div className={state === 'unchanged' ? 'panel' : 'panel op-save'}>
          <ProblemAlert problem={problem} />
          {state === 'conflict' && <Alert type="warning" showIcon title={conflict} style={{ marginBottom: 12 }} />}
          <div className="row row-end">
            <span role="status" className="muted">
              {state === 'saved' && t('Saved.', '已保存。')}
              {isEdited && t('Unsaved changes', '有未保存的修改')}
            </span>
            <Button disabled={!isEdited} onClick={() => show(base, 'unchanged')}>
              {t('Discard', '放弃修改')}
            </Button>
            <Button type="primary" htmlType="submit" loading={write.pending}>
              {t('Save policy', '保存规则')}
            </Button>
          </div>
        </div>
      )}
    </Form>
  );
}

export function PolicyEditor(): ReactNode {
  const query = useQuery({ queryKey: ['operator', 'policy'], queryFn: fetchPolicy, gcTime: 0 });
  return <Loaded query={query}>{(policy) => <PolicyForm loaded={policy} />}</Loaded>;
}
