import { PlusOutlined } from '@ant-design/icons';
import { useQuery } from '@tanstack/react-query';
import { Button, Segmented } from 'antd';
import { type ReactNode, useState } from 'react';
import { catalogueService, entryName, useCatalogue } from '../../api/catalogue';
import type { CatalogueEntry } from '../../gen/millpool/v1/catalogue_pb';
import { type Translate, useT } from '../../i18n';
import { matches } from '../../lib/search';
import { Loaded } from '../../ui/Loaded';
import { SearchBox } from '../../ui/SearchBox';
import { Section } from '../../ui/Section';
import { useCanWrite } from '../data';
import { DataTable, TwoLines } from '../parts/DataTable';
import type { SectionName } from './catalogueEdit';
import { EntryDialog, RemoveEntryDialog } from './EntryDialog';

const BUILT_IN_CLASSES = ['lathe', 'mill', 'five-axis', 'grinder', 'cmm'];

/** Those in the reader's language come first, because a long list is cut off. */
function aliasList(aliases: string[], t: Translate): string {
  const isForeign = (alias: string): number => Number(/\p{Script=Han}/u.test(alias) !== (t.language === 'zh'));
  return [...aliases].sort((a, b) => isForeign(a) - isForeign(b)).join(t(', ', '、'));
}

export function CatalogueEditor(): ReactNode {
  const [t, canWrite, { materialName }] = [useT(), useCanWrite(), useCatalogue()];
  const query = useQuery({ queryKey: ['catalogue'], queryFn: () => catalogueService.getCatalogue({}) });
  const [section, setSection] = useState<SectionName>('classes');
  const [search, setSearch] = useState('');
  const [editing, setEditing] = useState<{ entry?: CatalogueEntry }>();
  const [removing, setRemoving] = useState<string>();
  const entries = query.data?.catalogue?.[section] ?? [];
  const title = t('Catalogue', '目录');
  const hint = t(
    'The names that quotes and spreadsheet imports recognise, whatever their case and character width.',
    '询价和表格导入时系统能识别的名称，不区分大小写和全半角。',
  );
  const actions = (
    <>
      <SearchBox label={t('Search names', '搜索名称或别名')} value={search} onChange={setSearch} />
      {canWrite && (
        <Button type="primary" icon={<PlusOutlined aria-hidden />} onClick={() => setEditing({})}>
          {t('Add entry', '添加条目')}
        </Button>
      )}
    </>
  );
  const buttonsOf = (entry: CatalogueEntry): ReactNode => (
    <div className="row row-end">
      {!(section === 'classes' && BUILT_IN_CLASSES.includes(entry.id)) && (
        <Button size="small" type="text" danger onClick={() => setRemoving(entry.id)}>
          {t('Remove', '删除')}
        </Button>
      )}
      <Button size="small" onClick={() => setEditing({ entry })}>
        {t('Edit', '编辑')}
      </Button>
    </div>
  );
  return (
    <Section title={title} hint={hint} actions={actions}>
      <Segmented<SectionName>
        aria-label={t('Part of the catalogue', '目录分类')}
        style={{ marginBottom: 12 }}
        value={section}
        onChange={setSection}
        options={[
          { value: 'classes', label: t('Classes', '设备类型') },
          { value: 'materials', label: t('Materials', '材料') },
          { value: 'outsideSteps', label: t('Outside steps', '外协工序') },
        ]}
      />
      <Loaded query={query}>
        {() => (
          <DataTable<CatalogueEntry>
            key={section}
            label={title}
            rows={entries.filter(({ id, aliases, group }) => matches(search, id, group, ...aliases))}
            rowKey={({ id }) => id}
            pageSize={10}
            empty={t('No entry matches.', '没有符合条件的条目。')}
            columns={[
              {
                title: t('Name', '名称'),
                width: '18%',
                render: (_, entry) => {
                  const name = entryName(entry, t);
                  return <TwoLines first={name} second={name.toLowerCase() !== entry.id.toLowerCase() && entry.id} />;
                },
              },
              {
                title: t('Group', '所属大类'),
                width: '16%',
                hidden: section !== 'materials',
                render: (_, { group }) => materialName(group),
              },
              {
                title: t('Aliases', '别名'),
                render: (_, { aliases }) => <span className="small-print op-aliases">{aliasList(aliases, t)}</span>,
              },
              {
                title: t('Actions', '操作'),
                align: 'right',
                width: '14%',
                hidden: !canWrite,
                render: (_, entry) => buttonsOf(entry),
              },
            ]}
          />
        )}
      </Loaded>
      {editing && (
        <EntryDialog section={section} entries={entries} {...editing} onClose={() => setEditing(undefined)} />
      )}
      {removing && <RemoveEntryDialog section={section} id={removing} onClose={() => setRemoving(undefined)} />}
    </Section>
  );
}
