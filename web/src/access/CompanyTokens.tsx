import { toBinary } from '@bufbuild/protobuf';
import { base64Encode } from '@bufbuild/protobuf/wire';
import { useQuery } from '@tanstack/react-query';
import { Alert, Button, Form, Input, Select } from 'antd';
import { type ReactNode, useState } from 'react';
import { clientOf, listAll } from '../api/client';
import { rightsText, usePlantLimit } from '../auth/rights';
import { usePerson } from '../auth/session';
import { type AccessToken, type CreateTokenResponse, TokenKind } from '../gen/millpool/v1/access_pb';
import { Role } from '../gen/millpool/v1/admin_pb';
import { AccountKind } from '../gen/millpool/v1/billing_pb';
import { JoinService, JoinTokenSchema, type CreateJoinTokenResponse } from '../gen/millpool/v1/join_pb';
import { type Translate, useT } from '../i18n';
import { nowS } from '../lib/clock';
import { useFormat } from '../lib/format';
import { namer, usePlants } from '../operator/data';
import { DataTable, TwoLines } from '../operator/parts/DataTable';
import { ChoiceField } from '../operator/people/fields';
import { nameRules } from '../operator/people/ids';
import { SecretDialog } from '../operator/people/SecretDialog';
import { useOpenDialog } from '../ui/DialogHost';
import { FormDialog } from '../ui/FormDialog';
import { Loaded } from '../ui/Loaded';
import { Pill } from '../ui/Pill';
import { Section } from '../ui/Section';
import { accessService } from './api';
import { ConnectionFacts } from './ConnectionFacts';
import { RightsFields, type RightsValues } from './fields';

const joinService = clientOf(JoinService);

interface Props {
  onClose: () => void;
}

export function tokenKindName(kind: TokenKind, t: Translate): string {
  return {
    [TokenKind.UNSPECIFIED]: '',
    [TokenKind.API]: t('API token', '接口令牌'),
    [TokenKind.PRINCIPAL]: t('Issued by the operator', '运营方签发'),
    [TokenKind.AGENT]: t('Agent', '采集代理'),
    [TokenKind.JOIN]: t('Join token', '接入令牌'),
  }[kind];
}

function NewToken({ onClose }: Props): ReactNode {
  const [t, me, limit, [made, setMade]] = [useT(), usePerson(), usePlantLimit(), useState<CreateTokenResponse>()];
  const title = t('New API token', '创建接口令牌');
  if (made)
    return (
      <SecretDialog
        title={title}
        label={t('Token', '令牌')}
        secret={made.token}
        advice={t('Copy it now. It is not shown again.', '请立即复制，关闭后不再显示。')}
        remedy={t('Revoke the token and create another.', '请吊销该令牌后重新创建。')}
        onClose={onClose}
      >
        <ConnectionFacts />
      </SecretDialog>
    );
  return (
    <FormDialog<RightsValues & { name: string; validDays: number }, CreateTokenResponse>
      title={title}
      action={t('Create token', '创建令牌')}
      initialValues={{ validDays: 365, plantId: limit }}
      send={({ name, validDays, ...rights }, requestId) =>
        accessService.createToken({ requestId, name, validDays, rights })
      }
      fieldOf={({ field }) => (field === 'name' ? field : undefined)}
      onDone={setMade}
      onClose={onClose}
    >
      <Form.Item name="name" label={t('Used by', '用途')} rules={nameRules(t)}>
        <Input placeholder="ERP" autoComplete="off" />
      </Form.Item>
      <RightsFields role={me.role} companyId={me.companyId} />
      <Form.Item name="validDays" label={t('Valid for', '有效期')}>
        <Select options={[30, 90, 365, 730].map((value) => ({ value, label: t(`${value} days`, `${value} 天`) }))} />
      </Form.Item>
    </FormDialog>
  );
}

function NewJoinToken({ onClose }: Props): ReactNode {
  const [t, me, limit, [made, setMade]] = [useT(), usePerson(), usePlantLimit(), useState<CreateJoinTokenResponse>()];
  const plants =
    usePlants().data?.filter(({ id, memberId }) => memberId === me.companyId && (!limit || id === limit)) ?? [];
  const title = t('Connect an agent', '接入采集代理');
  if (made?.token?.caPem) {
    const token = base64Encode(toBinary(JoinTokenSchema, made.token), 'url');
    return (
      <SecretDialog
        title={title}
        label={t('Command', '命令')}
        secret={`sudo millpool-node-agent join millpool-join-${token}`}
        advice={t(
          'Run it on the plant’s computer. It works once, within a day.',
          '请在工厂的电脑上运行。24 小时内有效，只能使用一次。',
        )}
        remedy=""
        onClose={onClose}
      />
    );
  }
  return (
    <FormDialog<{ plantId: string }, CreateJoinTokenResponse>
      title={title}
      action={t('Create join token', '创建接入令牌')}
      disabled={!!made}
      initialValues={{ plantId: plants[0]?.id }}
      send={({ plantId }) => joinService.createJoinToken({ plantId, validS: 86_400 })}
      onDone={setMade}
      onClose={onClose}
    >
      <ChoiceField
        name="plantId"
        label={t('Plant', '工厂')}
        choices={plants}
        extra={t('The new agent replaces the present one when it joins.', '新代理接入后将取代现有代理。')}
      />
      {made && (
        <Alert
          type="warning"
          showIcon
          style={{ marginBottom: 16 }}
          title={t(
            'This server has no CA certificate for agents to trust. Ask the operator to set peer_ca, or for a token.',
            '服务器未配置供代理信任的 CA 证书。请联系运营方设置 peer_ca，或由其签发令牌。',
          )}
        />
      )}
    </FormDialog>
  );
}

function Revoke({ token: { id, name }, onClose }: Props & { token: AccessToken }): ReactNode {
  const t = useT();
  return (
    <FormDialog<object, object>
      title={t('Revoke the token', '吊销令牌')}
      action={t('Revoke', '吊销')}
      danger
      send={(_, requestId) => accessService.revokeToken({ requestId, id })}
      onClose={onClose}
    >
      <p>{t(`Whatever uses ${name} loses its access at once.`, `使用 ${name} 的程序将立即无法访问。`)}</p>
    </FormDialog>
  );
}

/** A company's tokens. Operators see those that their own list of principals lacks. */
export function CompanyTokens(): ReactNode {
  const [t, format, { role }, open, plantName] = [
    useT(),
    useFormat(),
    usePerson(),
    useOpenDialog(),
    namer(usePlants().data),
  ];
  const isCompany = role === Role.BUYER || role === Role.MEMBER;
  const query = useQuery({
    queryKey: ['tokens'],
    queryFn: () =>
      listAll(
        (page) => accessService.listTokens({ page }),
        ({ tokens }) => tokens.filter(({ kind }) => isCompany || kind === TokenKind.API || kind === TokenKind.JOIN),
      ),
  });
  const title = isCompany ? t('Tokens', '令牌') : t('Companies’ own tokens', '企业自行签发的令牌');
  const actions = isCompany && (
    <>
      {role === Role.MEMBER && (
        <Button onClick={() => open((close) => <NewJoinToken onClose={close} />)}>
          {t('Connect an agent', '接入采集代理')}
        </Button>
      )}
      <Button type="primary" onClick={() => open((close) => <NewToken onClose={close} />)}>
        {t('New API token', '创建接口令牌')}
      </Button>
    </>
  );
  return (
    <Section title={title} actions={actions}>
      <Loaded query={query}>
        {(tokens) => (
          <DataTable<AccessToken>
            label={title}
            rows={tokens}
            rowKey={({ id }) => id}
            empty={t(
              'None yet. ERP systems, agents and the command line need one.',
              '暂无令牌。ERP 系统、采集代理和命令行需要使用令牌。',
            )}
            columns={[
              {
                title: t('Token', '令牌'),
                render: (_, { name, kind }) => <TwoLines first={name} second={tokenKindName(kind, t)} />,
              },
              { title: t('Company', '企业'), hidden: isCompany, render: (_, { account }) => account?.id },
              {
                title: t('Roles', '权限'),
                render: (_, { rights, account }) => (
                  <TwoLines
                    first={rightsText(rights, account?.kind === AccountKind.BUYER ? Role.BUYER : Role.MEMBER, t)}
                    second={plantName(rights?.plantId ?? '')}
                  />
                ),
              },
              { title: t('Made by', '创建人'), responsive: ['md'], dataIndex: 'createdBy' },
              {
                title: t('Expires', '到期日'),
                render: (_, { expiresAtS }) =>
                  expiresAtS > nowS() ? format.date(expiresAtS) : <Pill tone="bad">{t('Expired', '已过期')}</Pill>,
              },
              {
                title: t('Actions', '操作'),
                align: 'right',
                hidden: role === Role.AUDITOR,
                render: (_, token) => (
                  <Button size="small" danger onClick={() => open((close) => <Revoke token={token} onClose={close} />)}>
                    {t('Revoke', '吊销')}
                  </Button>
                ),
              },
            ]}
          />
        )}
      </Loaded>
    </Section>
  );
}
