import { Alert, Button } from 'antd';
import { type ReactNode, useState } from 'react';
import type { Policy, PutPolicyResponse } from '../../gen/millpool/v1/admin_pb';
import { type Translate, useT } from '../../i18n';
import { saveFile } from '../../lib/download';
import { type Compared, Comparison } from '../../ui/Comparison';
import { useOpenDialog } from '../../ui/DialogHost';
import { FileDrop } from '../../ui/FileDrop';
import { FormDialog } from '../../ui/FormDialog';
import { Section } from '../../ui/Section';
import { adminService, useCanWrite } from '../data';
import type { PolicyField } from './policyFields';
import { textsOf } from './policyForm';
import { readPolicy, writePolicy } from './savedPolicy';

interface Props {
  policy: Policy;
  fields: PolicyField[];
  onRestored: (policy: Policy) => void;
}

/** Every setting in words, in the same order for any policy. */
function settingsOf(policy: Policy, fields: PolicyField[], t: Translate): [label: string, value: string][] {
  const texts = textsOf(policy, fields);
  const state = (isOn?: boolean): string => (isOn ? t('On', '启用') : t('Off', '关闭'));
  const list = (rows: object[]): string => rows.map((row) => Object.values(row).join(' ')).join('; ') || '–';

  return [
    [t('Plan with learned times', '参考实际工时排产'), state(texts.learnTimes)],
    [t('A block breaks a setup', '占用时段后需重新调机'), state(texts.ownWorkBreaksSetup)],
    [t('Second factor for operators', '运营方两步验证'), state(policy.operatorsNeedTotp)],
    ...fields.map(({ label, path, unit }): [string, string] => [label, `${texts.numbers[path]} ${unit.name}`]),
    [t('Credit limits', '信用额度'), list(texts.limits)],
    [t('Grid factors', '电网排放因子'), list(texts.factors)],
    [t('Allowed webhook hosts', '允许的 Webhook 地址'), texts.origins || '–'],
  ];
}

function Changes({ policy, saved, fields }: Pick<Props, 'policy' | 'fields'> & { saved: Policy }): ReactNode {
  const t = useT();
  // A file without fulfilment rules leaves them as they are.
  const after = settingsOf({ ...saved, fulfilment: saved.fulfilment ?? policy.fulfilment }, fields, t);
  const rows = settingsOf(policy, fields, t)
    .map(([label, value], index): Compared => [label, value, after[index]![1]])
    .filter(([, from, to]) => from !== to);

  return rows.length > 0 ? <Comparison rows={rows} /> : t('No setting on this page changes.', '本页各项设置均无变化。');
}

function RestoreDialog({ policy, fields, onRestored, onClose }: Props & { onClose: () => void }): ReactNode {
  const t = useT();
  const [file, setFile] = useState<{ name: string; saved?: Policy }>();

  async function read(chosen: File): Promise<void> {
    const text = await chosen.text().catch(() => '');
    setFile({ name: chosen.name, saved: readPolicy(text) });
  }

  function done(response: PutPolicyResponse): void {
    onRestored(response.policy!);
    onClose();
  }

  return (
    <FormDialog
      title={t('Restore a saved policy', '恢复已保存的规则')}
      action={t('Restore', '恢复')}
      disabled={!file?.saved}
      send={(_, requestId) =>
        adminService.putPolicy({ requestId, policy: file?.saved, expectedRevision: policy.revision })
      }
      onDone={done}
      onClose={onClose}
    >
      <div className="stack op-restore">
        <FileDrop
          title={t('Choose the policy file', '选择规则文件')}
          hint={t(
            'It replaces the whole policy. Settings that were off are turned off.',
            '将替换全部规则；保存时未启用的设置也会关闭。',
          )}
          accept=".json"
          onFiles={([chosen]) => chosen && void read(chosen)}
        />
        {file?.saved && <Changes policy={policy} saved={file.saved} fields={fields} />}
        {file && !file.saved && (
          <Alert
            type="error"
            showIcon
            title={t(
              `${file.name} is not a saved policy. Choose a file that was downloaded here, in UTF-8.`,
              `${file.name} 不是规则文件，请选择从本页下载的文件（UTF-8 编码）。`,
            )}
          />
        )}
      </div>
    </FormDialog>
  );
}

/** Saves the stored policy as a file, and puts such a file back. */
export function PolicyFile(props: Props): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  const canWrite = useCanWrite();

  function download(): void {
    saveFile(`millpool-policy-${props.policy.revision}.json`, new Blob([writePolicy(props.policy)]));
  }

  return (
    <Section
      title={t('Policy file', '规则备份')}
      hint={t(
        'Download the stored policy before a change, so that you can put it back.',
        '修改前可下载现行规则，以便日后恢复。',
      )}
    >
      <div className="row">
        <Button onClick={download}>{t('Download', '下载')}</Button>
        {canWrite && (
          <Button onClick={() => open((close) => <RestoreDialog {...props} onClose={close} />)}>
            {t('Restore from a file', '从文件恢复')}
          </Button>
        )}
      </div>
    </Section>
  );
}
