import { useQuery } from '@tanstack/react-query';
import { Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import type { GetPolicyResponse } from '../../gen/millpool/v1/admin_pb';
import { useT } from '../../i18n';
import { FormDialog } from '../../ui/FormDialog';
import { Loaded } from '../../ui/Loaded';
import { notify } from '../../ui/Notice';
import { NumberField } from '../../ui/NumberField';
import { adminService } from '../data';
import { commercialGroup, hasTerms } from './commercialFields';
import { policyOf, type PolicyTexts, textsOf } from './policyForm';

interface Props {
  onClose: () => void;
}

function TermsForm({ title, loaded, onClose }: Props & { title: string; loaded: GetPolicyResponse }): ReactNode {
  const t = useT();
  // A background refresh must not change the revision that the edits started from.
  const [policy] = useState(loaded.policy!);
  const fields = commercialGroup(t).fields.filter(({ path }) => path !== 'commercial.utc_offset_s');
  const suggested = loaded.suggestedCommercial;
  const commercial =
    suggested && !hasTerms(policy)
      ? { ...suggested, creditLimitFen: policy.commercial?.creditLimitFen || suggested.creditLimitFen }
      : policy.commercial;

  function send({ numbers }: Pick<PolicyTexts, 'numbers'>, requestId: string): Promise<object> {
    const changed = policyOf(policy, { ...textsOf(policy, fields), numbers }, fields);
    return adminService.putPolicy({ requestId, policy: changed, expectedRevision: policy.revision });
  }

  return (
    <FormDialog
      title={title}
      action={t('Use these terms', '采用以上条款')}
      initialValues={{ numbers: textsOf({ ...policy, commercial }, fields).numbers }}
      send={send}
      onDone={() => {
        notify(t('The terms are set', '商务条款已设置'));
        onClose();
      }}
      onClose={onClose}
    >
      {!hasTerms(policy) && (
        <p>
          {t(
            'These values are suggestions. Change them to what your members have agreed; 0 turns a rule off.',
            '以下为建议值，请按联盟的约定修改；填 0 表示不启用。',
          )}
        </p>
      )}
      {fields.map((field) => (
        <NumberField key={field.path} name={['numbers', field.path]} field={field} />
      ))}
    </FormDialog>
  );
}

/** Proposes commercial terms to an alliance that has none. */
export default function TermsDialog({ onClose }: Props): ReactNode {
  const title = useT()('Commercial terms', '商务条款');
  const query = useQuery({ queryKey: ['operator', 'terms'], queryFn: () => adminService.getPolicy({}), gcTime: 0 });
  if (query.data) return <TermsForm title={title} loaded={query.data} onClose={onClose} />;

  return (
    <Modal open title={title} footer={null} onCancel={onClose}>
      <Loaded query={query}>{() => null}</Loaded>
    </Modal>
  );
}
