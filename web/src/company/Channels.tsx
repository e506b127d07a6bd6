import { create } from '@bufbuild/protobuf';
import { Button, Form, Input, Radio } from 'antd';
import type { ReactNode } from 'react';
import { useFulfilmentRules } from '../api/policy';
import {
  ChannelKind,
  type Company,
  type NotificationChannel,
  NotificationChannelSchema,
} from '../gen/millpool/v1/company_pb';
import { type Translate, useT } from '../i18n';
import { joined } from '../lib/text';
import { useOpenDialog } from '../ui/DialogHost';
import { Section } from '../ui/Section';
import { CompanyDialog, type Editing } from './CompanyDialog';
import '../fulfilment/fulfilment.css';

const CHANNELS_MAX = 8;

type Values = Pick<NotificationChannel, 'name' | 'kind' | 'target' | 'language'> & { secret?: string };

function kinds(t: Translate): { value: ChannelKind; label: string }[] {
  return [
    { value: ChannelKind.WECOM, label: t('WeCom', '企业微信') },
    { value: ChannelKind.DINGTALK, label: t('DingTalk', '钉钉') },
    { value: ChannelKind.FEISHU, label: t('Feishu', '飞书') },
    { value: ChannelKind.EMAIL, label: t('Email', '邮件') },
    { value: ChannelKind.SIGNED, label: t('Signed webhook', '签名 Webhook') },
  ];
}

/** Where a chat app gives out the URL, and what can stop its robot from working. */
function robotHint(kind: ChannelKind, t: Translate): string | undefined {
  switch (kind) {
    case ChannelKind.WECOM:
      return t(
        'Get the URL in the group’s settings, under Message Push (消息推送), formerly Group Robot. Use an internal group: one with external contacts cannot have it.',
        '在群设置的“消息推送”（原“群机器人”）中获取地址。仅限内部群，含外部联系人的群无法添加。',
      );
    case ChannelKind.DINGTALK:
      return t(
        'Add a custom robot in the group’s settings. For its security, choose signing and enter the secret below, or use the keyword Millpool.',
        '在群设置中添加自定义机器人。安全设置请选“加签”并在下方填写密钥，或将自定义关键词设为 Millpool。',
      );
    case ChannelKind.FEISHU:
      return t(
        'Add a custom bot in the group’s settings. For its security, choose signature verification and enter the secret below, or use the keyword Millpool.',
        '在群设置的“群机器人”中添加自定义机器人。安全设置请选“签名校验”并在下方填写密钥，或将自定义关键词设为 Millpool。',
      );
    default:
      return undefined;
  }
}

/** Edits `channel`, or adds one. */
function ChannelDialog({ channel, ...editing }: Editing & { channel?: NotificationChannel }): ReactNode {
  const [t, rules, [form]] = [useT(), useFulfilmentRules(), Form.useForm<Values>()];
  const initial = {
    kind: ChannelKind.WECOM,
    ...channel,
    language: channel ? channel.language || 'zh-CN' : t('en', 'zh-CN'),
  };
  const kind = Form.useWatch('kind', form) ?? initial.kind;
  const required = [{ required: true, whitespace: true, message: t('Fill this in.', '请填写此项。') }];
  const origins = rules?.webhookOrigins.join(', ') || t('none yet', '暂无');
  const target =
    kind === ChannelKind.EMAIL
      ? {
          label: t('Email address', '邮箱地址'),
          extra: t('The operator must have set up a mail server.', '需运营方已配置邮件服务器。'),
        }
      : {
          label: t('Webhook URL', 'Webhook 地址'),
          extra: t(`The operator allows: ${origins}`, `运营方允许的地址：${origins}`),
        };

  function change(values: Values): Partial<Company> {
    const { channels } = editing.company;
    const edited = create(NotificationChannelSchema, {
      ...values,
      name: values.name.trim(),
      target: values.target.trim(),
      secret: values.secret?.trim(),
    });
    return {
      channels: channel ? channels.map((other) => (other === channel ? edited : other)) : [...channels, edited],
    };
  }

  return (
    <CompanyDialog
      {...editing}
      title={channel?.name ?? t('Add a channel', '添加通知渠道')}
      form={form}
      initialValues={initial}
      change={change}
    >
      <Form.Item name="kind" label={t('Kind', '类型')} extra={robotHint(kind, t)}>
        <Radio.Group options={kinds(t)} />
      </Form.Item>
      {/* The server finds the stored URL and secret by this name. */}
      <Form.Item name="name" label={t('Name', '名称')} rules={required} hidden={Boolean(channel)}>
        <Input maxLength={40} autoComplete="off" />
      </Form.Item>
      <Form.Item name="target" {...target} rules={required}>
        <Input autoComplete="off" autoCapitalize="none" />
      </Form.Item>
      {[ChannelKind.DINGTALK, ChannelKind.FEISHU, ChannelKind.SIGNED].includes(kind) && (
        <Form.Item
          name="secret"
          label={t('Signing secret', kind === ChannelKind.FEISHU ? '签名校验密钥' : '加签密钥')}
          extra={
            channel && t('Empty keeps the stored one, unless you change the URL.', '地址不变时，留空即沿用原密钥。')
          }
          rules={kind === ChannelKind.SIGNED && !channel ? required : []}
        >
          <Input.Password autoComplete="new-password" />
        </Form.Item>
      )}
      <Form.Item
        name="language"
        label={t('Language', '通知语言')}
        extra={t('A new or changed channel gets a test message.', '新增或修改后将发送一条测试消息。')}
      >
        <Radio.Group
          options={[
            { value: 'zh-CN', label: '中文' },
            { value: 'en', label: 'English' },
          ]}
        />
      </Form.Item>
    </CompanyDialog>
  );
}

export function Channels({ company }: { company: Company }): ReactNode {
  const [t, open] = [useT(), useOpenDialog()];
  const { channels } = company;
  const edit = (channel?: NotificationChannel): void =>
    open((close) => <ChannelDialog company={company} channel={channel} onClose={close} />);
  const remove = (channel: NotificationChannel): void =>
    open((close) => (
      <CompanyDialog
        company={company}
        title={channel.name}
        action={t('Remove', '删除')}
        change={() => ({ channels: channels.filter((other) => other !== channel) })}
        onClose={close}
      >
        <p>{t('It gets no more notifications.', '删除后该渠道不再接收通知。')}</p>
      </CompanyDialog>
    ));
  return (
    <Section
      title={t('Notifications', '消息通知')}
      hint={t('Get order events and messages in a group chat or by email.', '通过群机器人或邮件接收订单动态和留言。')}
      actions={
        <Button disabled={channels.length >= CHANNELS_MAX} onClick={() => edit()}>
          {t('Add a channel', '添加渠道')}
        </Button>
      }
    >
      <ul className="subjects">
        {channels.map((channel) => (
          <li key={channel.name}>
            <div className="subject">
              <b>{channel.name}</b>
              <div className="muted">
                {joined(kinds(t).find(({ value }) => value === channel.kind)?.label, channel.target)}
              </div>
              {channel.lastError && (
                <div className="overdue">
                  {t('The last delivery failed: ', '最近一次发送失败：')}
                  {channel.lastError}
                </div>
              )}
            </div>
            <div className="subject-actions">
              <Button onClick={() => edit(channel)}>{t('Edit', '编辑')}</Button>
              <Button danger onClick={() => remove(channel)}>
                {t('Remove', '删除')}
              </Button>
            </div>
          </li>
        ))}
      </ul>
    </Section>
  );
}
