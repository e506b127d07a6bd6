import { Alert, Button, Form, Input, Modal, Typography } from 'antd';
import { type ReactNode, useId } from 'react';
import { useT } from '../../i18n';

interface Props {
  title: string;
  label: string;
  /** Empty if the response to a repeated request came without it. */
  secret: string;
  advice: string;
  /** How to get another. */
  remedy: string;
  onClose: () => void;
  /** Shown below the secret. */
  children?: ReactNode;
}

/** Shows a link or a token, which the server reveals only once. */
export function SecretDialog({ title, label, secret, advice, remedy, onClose, children }: Props): ReactNode {
  const [t, id] = [useT(), useId()];
  const done = (
    <Button type="primary" onClick={onClose}>
      {t('Done', '完成')}
    </Button>
  );
  return (
    <Modal open title={title} footer={done} mask={{ closable: false }} onCancel={onClose}>
      {secret ? (
        <Form layout="vertical">
          <p>{advice}</p>
          <Form.Item label={label} htmlFor={id}>
            <Input
              id={id}
              readOnly
              value={secret}
              suffix={<Typography.Text copyable={{ text: secret }} />}
              onFocus={(event) => event.target.select()}
            />
          </Form.Item>
          {children}
        </Form>
      ) : (
        <Alert
          type="warning"
          showIcon
          title={t(
            'The connection was interrupted, so the secret cannot be shown.',
            '连接中断，本次生成的内容无法显示。',
          )}
          description={remedy}
        />
      )}
    </Modal>
  );
}

export function InvitationDialog(props: { login: string; invitation: string; onClose: () => void }): ReactNode {
  const [t, { login, invitation, onClose }] = [useT(), props];
  return (
    <SecretDialog
      title={t('Send this link', '请发送邀请链接')}
      label={t('Invitation link', '邀请链接')}
      secret={invitation && `${location.origin}/invitation#${invitation}`}
      advice={t(
        `Send it to ${login} yourself. It works once, for 7 days, and is not shown again.`,
        `请将链接发给 ${login}。链接 7 天内有效，只能使用一次，关闭后不再显示。`,
      )}
      remedy={t('Choose "Reset password" for this person to get a new link.', '请对该人员执行“重置密码”以获取新链接。')}
      onClose={onClose}
    />
  );
}
