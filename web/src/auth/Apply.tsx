import { Alert, Form, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { useT } from '../i18n';
import { AuthForm } from './AuthForm';
import { LoginItem, NewPasswordItems, RequiredItem } from './items';
import { postAuth } from './session';
import { Welcome } from './Welcome';

type Values = Record<'login' | 'name' | 'companyName' | 'note' | 'password', string>;

const FIELDS = {
  'person.login': 'login',
  'person.name': 'name',
  'person.company_name': 'companyName',
  'person.application_note': 'note',
  password: 'password',
} as const;

export function Apply(): ReactNode {
  const t = useT();
  const [applicant, setApplicant] = useState('');

  async function apply({ login, name, companyName, note, password }: Values): Promise<void> {
    await postAuth('apply', { login, name, companyName, note, password });
    setApplicant(login);
  }

  return (
    <Welcome
      title={t('Apply for a buyer account', '申请需求方账号')}
      hint={t('The alliance’s operator reviews every application.', '提交后由联盟运营方审核。')}
    >
      {applicant ? (
        <Alert
          type="success"
          showIcon
          title={t('Application sent', '申请已提交')}
          description={t(
            `Once it is approved, sign in as ${applicant} with your password.`,
            `审核通过后，即可用 ${applicant} 和您设置的密码登录。`,
          )}
        />
      ) : (
        <AuthForm submit={t('Send application', '提交申请')} send={apply} fields={FIELDS}>
          <RequiredItem name="companyName" label={t('Company', '企业名称')} autoComplete="organization" autoFocus />
          <RequiredItem name="name" label={t('Your name', '姓名')} autoComplete="name" />
          <LoginItem />
          <NewPasswordItems />
          <Form.Item name="note" label={t('What do you need made? (optional)', '加工需求（选填）')}>
            <Input.TextArea rows={2} maxLength={500} />
          </Form.Item>
        </AuthForm>
      )}
      <div className="auth-foot">
        <Link to={applicant ? `/sign-in?login=${encodeURIComponent(applicant)}` : '/sign-in'}>
          {t('Back to sign-in', '返回登录')}
        </Link>
      </div>
    </Welcome>
  );
}
