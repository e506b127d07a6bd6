/** The menu that adds a step to an answer's route. It lists the usual steps, and finds the others. */

import { PlusOutlined } from '@ant-design/icons';
import { Button, Dropdown, Input, type MenuProps } from 'antd';
import { type ReactNode, useState } from 'react';
import { entryName, useCatalogue } from '../../api/catalogue';
import type { CatalogueEntry } from '../../gen/millpool/v1/catalogue_pb';
import { useT } from '../../i18n';
import { matches } from '../../lib/search';
import { machineStep } from '../../orders/form/draft';
import type { AnswerStep } from './steps';

const OUTSIDE_HOURS = '48';
const USUAL = ['lathe', 'mill', 'grinder', 'wire-edm', 'heat-treatment', 'anodising', 'plating', 'black-oxide'];

type Items = NonNullable<MenuProps['items']>;
type Choice = [name: string, step: AnswerStep];

interface Props {
  steps: AnswerStep[];
  /** The classes of the plant's machines. */
  classIds: string[];
  onChange(steps: AnswerStep[]): void;
}

export function AddStep({ steps, classIds, onChange }: Props): ReactNode {
  const t = useT();
  const names = useCatalogue();
  const [search, setSearch] = useState('');

  function isListed(entry: CatalogueEntry): boolean {
    if (search.trim()) return matches(search, entry.id, entryName(entry, t), ...entry.aliases);
    return USUAL.includes(entry.id) || classIds.includes(entry.id);
  }

  function group(label: string, choices: Choice[]): Items {
    const children = choices.map(([name, step]) => ({
      key: `${label} ${name}`,
      label: name,
      onClick: () => onChange([...steps, step]),
    }));
    return children.length > 0 ? [{ type: 'group', key: label, label, children }] : [];
  }

  function operations(isOpen: boolean): Choice[] {
    const classes = names.classes.filter((entry) => isListed(entry) && classIds.includes(entry.id) !== isOpen);
    return classes.map(({ id }) => [names.className(id), { ...machineStep({ className: id }), isOpen }]);
  }

  const outside = names.outsideSteps.filter(isListed).map((entry) => entryName(entry, t));
  const items = [
    ...group(t('We do it', '本厂加工'), operations(false)),
    ...group(t('Another plant does it', '交给他厂'), operations(true)),
    ...group(
      t('Outside step', '外协工序'),
      outside.map((name) => [name, { kind: 'outside', name, waitHours: OUTSIDE_HOURS }]),
    ),
  ];

  const label = t('Find another step', '搜索其他工序');
  const withSearch = (menu: ReactNode): ReactNode => (
    <div className="enquiry-search">
      <Input aria-label={label} placeholder={label} value={search} onChange={({ target }) => setSearch(target.value)} />
      {items.length > 0 ? menu : <div className="muted">{t('Nothing matches.', '没有符合的工序。')}</div>}
    </div>
  );

  return (
    <Dropdown
      trigger={['click']}
      rootClassName="enquiry-menu"
      menu={{ items }}
      popupRender={withSearch}
      onOpenChange={(isOpen) => isOpen && setSearch('')}
    >
      <Button type="link" size="small" icon={<PlusOutlined aria-hidden />} aria-haspopup="menu">
        {t('Add a step', '添加工序')}
      </Button>
    </Dropdown>
  );
}
