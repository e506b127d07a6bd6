import { Form } from 'antd';
import type { ReactNode } from 'react';
import { type Buyer, type Person, PersonAction } from '../../gen/millpool/v1/people_pb';
import { useT } from '../../i18n';
import { FormDialog } from '../../ui/FormDialog';
import { peopleService } from '../data';
import { ChoiceField, NewIdField, NewOrExistingField } from './fields';
import { suggestId } from './ids';

interface Values {
  isNew?: boolean;
  newId?: string;
  buyerId?: string;
}

interface Props {
  person: Person;
  buyers: Buyer[];
  onClose: () => void;
}

/** Admits an applicant. Anyone can claim a company's name, so joining an existing company is never the default. */
export function ApproveDialog({ person: { login, name, companyName }, buyers, onClose }: Props): ReactNode {
  const [t, [form]] = [useT(), Form.useForm<Values>()];
  const [isNew, taken] = [Form.useWatch('isNew', form) ?? true, buyers.map(({ id }) => id)];
  return (
    <FormDialog<Values, object>
      title={t('Approve application', '批准申请')}
      action={t('Approve', '批准')}
      form={form}
      initialValues={{ isNew: true, newId: suggestId(companyName, taken) }}
      send={({ newId, buyerId }, requestId) =>
        peopleService.updatePerson({
          requestId,
          login,
          action: PersonAction.APPROVE,
          companyId: newId ?? buyerId,
          joinExisting: buyerId !== undefined,
        })
      }
      fieldOf={({ field }) => (field === 'company_id' ? (isNew ? 'newId' : 'buyerId') : undefined)}
      onClose={onClose}
    >
      <p>{t(`${name} (${login}) applied for ${companyName}.`, `${name}（${login}）以“${companyName}”的名义申请。`)}</p>
      {buyers.length > 0 && <NewOrExistingField />}
      {isNew ? (
        <NewIdField name="newId" taken={taken} />
      ) : (
        <ChoiceField
          name="buyerId"
          label={t('Company', '所属企业')}
          choices={buyers}
          extra={t(
            "The applicant will see all of this company's bookings and drawings. Check with the company first.",
            '申请人将能查看该企业的全部订单和图纸，请先向该企业核实身份。',
          )}
        />
      )}
    </FormDialog>
  );
}
