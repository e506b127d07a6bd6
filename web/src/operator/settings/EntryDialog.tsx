import { Form, Input, Select } from 'antd';
import type { ReactNode } from 'react';
import { catalogueService, entryName } from '../../api/catalogue';
import type { Problem } from '../../api/problem';
import type { Catalogue, CatalogueEntry } from '../../gen/millpool/v1/catalogue_pb';
import { useT } from '../../i18n';
import { FormDialog } from '../../ui/FormDialog';
import { entryOf, type EntryValues, merged, type SectionName, withEntry } from './catalogueEdit';

interface Props {
  section: SectionName;
  entries: CatalogueEntry[];
  /** As it was when the dialog opened; absent for a new entry. */
  entry?: CatalogueEntry;
  onClose: () => void;
}

async function change(requestId: string, edit: (latest: Catalogue) => Catalogue): Promise<object> {
  const latest = (await catalogueService.getCatalogue({})).catalogue!;
  return catalogueService.putCatalogue({ requestId, catalogue: edit(latest), expectedRevision: latest.revision });
}

export function EntryDialog({ section, entries, entry, onClose }: Props): ReactNode {
  const t = useT();
  function send(values: EntryValues, requestId: string): Promise<object> {
    const mine = entryOf({ ...values, id: entry?.id ?? values.id });
    return change(requestId, (latest) => {
      const theirs = latest[section].find(({ id }) => id === mine.id);
      return withEntry(
        latest,
        section,
        mine.id,
        theirs ? merged(entry ?? entryOf({ id: mine.id }), mine, theirs) : mine,
      );
    });
  }
  function fieldOf({ reason, field, value }: Problem, values: EntryValues): string | undefined {
    if (reason !== 'INVALID_FIELD') return undefined;
    if (field.endsWith('.group')) return 'group';
    return !entry && value === values.id.trim() ? 'id' : 'aliases';
  }
  const isFree = (id = ''): Promise<void> =>
    entries.some((other) => other.id === id.trim())
      ? Promise.reject(new Error(t('This entry exists already.', '该条目已存在。')))
      : Promise.resolve();
  return (
    <FormDialog<EntryValues, object>
      title={entry ? t(`Edit ${entry.id}`, `编辑 ${entry.id}`) : t('Add entry', '添加条目')}
      action={t('Save', '保存')}
      initialValues={{ group: entry?.group || undefined, aliases: entry?.aliases.join(', ') }}
      send={send}
      fieldOf={fieldOf}
      onClose={onClose}
    >
      {!entry && (
        <Form.Item
          name="id"
          label={t('Standard name', '标准名称')}
          extra={t(
            'Stored with machines and orders. It cannot be changed later.',
            '随设备和订单保存，创建后不能修改。',
          )}
          rules={[
            {
              required: true,
              whitespace: true,
              max: 40,
              message: t('Use 1 to 40 characters.', '请输入 1 至 40 个字符。'),
            },
            { validator: (_, id?: string) => isFree(id) },
          ]}
        >
          <Input autoFocus autoComplete="off" />
        </Form.Item>
      )}
      {section === 'materials' && (
        <Form.Item
          name="group"
          label={t('Group', '所属大类')}
          extra={t(
            'A machine that lists a group takes every material in it.',
            '设备登记了某个大类，即可加工其下的所有材料。',
          )}
        >
          <Select
            allowClear
            showSearch={{ optionFilterProp: ['label', 'value'] }}
            options={entries
              .filter(({ id }) => id !== entry?.id)
              .map((other) => ({ value: other.id, label: entryName(other, t) }))}
          />
        </Form.Item>
      )}
      <Form.Item
        name="aliases"
        label={t('Aliases', '别名')}
        extra={t(
          'Other names that people type, in any language. Separate them with commas or line breaks.',
          '大家习惯使用的其他叫法，中英文均可，用逗号、顿号或换行分隔。',
        )}
      >
        <Input.TextArea rows={5} />
      </Form.Item>
    </FormDialog>
  );
}

export function RemoveEntryDialog({
  section,
  id,
  onClose,
}: Pick<Props, 'section' | 'onClose'> & { id: string }): ReactNode {
  const t = useT();
  return (
    <FormDialog<object, object>
      title={t(`Remove ${id}`, `删除 ${id}`)}
      action={t('Remove', '删除')}
      danger
      send={(_, requestId) => change(requestId, (latest) => withEntry(latest, section, id))}
      onClose={onClose}
    >
      <p>
        {t(
          'Its name and aliases will no longer be recognised. An entry that a machine uses cannot be removed.',
          '删除后系统将不再识别该名称及其别名。仍有设备在使用的条目无法删除。',
        )}
      </p>
    </FormDialog>
  );
}
