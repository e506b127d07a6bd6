import { useQuery } from '@tanstack/react-query';
import { Button, Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { Link, useLocation, useNavigate } from 'react-router';
import { useT } from '../i18n';
import { useStore } from '../lib/store';
import { Loaded } from '../ui/Loaded';
import { AuthForm } from './AuthForm';
import { NewPasswordItems } from './items';
import { providerUrl } from './paths';
import { roleName } from './roles';
import { changeSession, postAuth, session } from './session';
import { Welcome } from './Welcome';

/** The secret is the address's fragment, which browsers send to no server. */
export function Invitation(): ReactNode {
  const [t, navigate, { oidcName }] = [useT(), useNavigate(), useStore(session)!];
  const invitation = useLocation().hash.slice(1);
  const query = useQuery({
    queryKey: ['invitation', invitation],
    queryFn: async () => (await postAuth('invitation', { invitation })).person!,
    staleTime: 'static',
  });
  const invited = query.data;

  async function accept({ password }: { password: string }): Promise<void> {
    await changeSession('accept', { invitation, password });
    void navigate('/', { replace: true });
  }

  return (
    <Welcome
      title={t('Choose your password', '设置密码')}
      hint={invited && [invited.name, invited.companyName, roleName(invited.role, t)].filter(Boolean).join(' · ')}
    >
      <Loaded query={query}>
        {({ login }) => (
          <AuthForm
            submit={t('Save and sign in', '保存并登录')}
            send={accept}
            fields={{ password: 'password' }}
            initialValues={{ login } as object}
          >
            <Form.Item name="login" label={t('Your login', '登录账号')}>
              <Input readOnly variant="filled" autoComplete="username" />
            </Form.Item>
            <NewPasswordItems />
          </AuthForm>
        )}
      </Loaded>
      <div className="auth-foot">
        {invited && oidcName && (
          <Button size="large" href={providerUrl('/')}>
            {t(`Continue with ${oidcName}`, `使用 ${oidcName} 登录`)}
          </Button>
        )}
        <Link to="/sign-in">{t('Back to sign-in', '返回登录')}</Link>
      </div>
    </Welcome>
  );
}
