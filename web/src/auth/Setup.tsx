import { createClient } from '@connectrpc/connect';
import { createConnectTransport } from '@connectrpc/connect-web';
import { Form, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import { Navigate } from 'react-router';
import { problemOf } from '../api/problem';
import { Role } from '../gen/millpool/v1/admin_pb';
import { PeopleService } from '../gen/millpool/v1/people_pb';
import { useT } from '../i18n';
import { useStore } from '../lib/store';
import { AuthForm } from './AuthForm';
import { LoginItem, NewPasswordItems, RequiredItem } from './items';
import { changeSession, session } from './session';
import { Welcome } from './Welcome';

type Values = Record<'token' | 'login' | 'name' | 'password', string>;

/** The app's own transport would take a wrong token for an ended session. */
const transport = createConnectTransport({ baseUrl: '/' });
const peopleService = createClient(PeopleService, transport);

/** Creates the first operator of an empty server. */
export function Setup(): ReactNode {
  const [t, { setupNeeded }] = [useT(), useStore(session)!];
  const [refusedToken, setRefusedToken] = useState<string>();
  if (!setupNeeded) return <Navigate to="/" replace />;
  const wrongToken = t(
    'This is not the operator token. Paste the whole content of the file.',
    '令牌不正确，请粘贴该文件的完整内容。',
  );

  async function create({ token, login, name, password }: Values, requestId: string): Promise<void> {
    try {
      const headers = { authorization: `Bearer ${token.trim()}` };
      await peopleService.invitePerson(
        { requestId, person: { login, name, role: Role.OPERATOR }, password },
        { headers },
      );
    } catch (error) {
      if (['UNAUTHENTICATED', 'NOT_ALLOWED'].includes(problemOf(error).reason)) return setRefusedToken(token);
      throw error;
    }
    await changeSession('sign-in', { login, password });
  }

  return (
    <Welcome
      title={t('Set up Millpool', '初始化 Millpool')}
      hint={t(
        'Create the first operator account. You then invite everyone else.',
        '创建第一个运营方账号，之后即可邀请其他用户。',
      )}
    >
      <AuthForm
        submit={t('Create account', '创建账号')}
        send={create}
        fields={{ 'person.login': 'login', 'person.name': 'name', password: 'password' }}
      >
        <Form.Item
          name="token"
          label={t('Operator token', '运营方令牌')}
          extra={t(
            'It is in the file operator.token, in the server’s data folder.',
            '见服务器数据目录下的 operator.token 文件。',
          )}
          rules={[{ required: true, pattern: /^\s*[!-~]+\s*$/, message: wrongToken }]}
          {...(refusedToken !== undefined && { validateStatus: 'error', help: wrongToken })}
        >
          <Input.Password autoFocus autoComplete="off" onChange={() => setRefusedToken(undefined)} />
        </Form.Item>
        <RequiredItem name="name" label={t('Your name', '姓名')} autoComplete="name" />
        <LoginItem />
        <NewPasswordItems />
      </AuthForm>
    </Welcome>
  );
}
