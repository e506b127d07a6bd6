import { ShopOutlined } from '@ant-design/icons';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { ForPlanners } from '../../auth/Only';
import { usePerson } from '../../auth/session';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { Pill } from '../../ui/Pill';
import { choosePlant, useChosenPlant, usePlants } from './chosen';
import { useIncomplete } from './incomplete';

/** Which plant the pages are about, and its clock. */
export function PlantBar(): ReactNode {
  const [t, format, now] = [useT(), useFormat(), useNow()];
  const [plants = [], plant] = [usePlants().data, useChosenPlant()];
  const isDraft = useIncomplete(plant?.id)?.isDraft;
  const { companyName } = usePerson();
  if (!plant) return null;
  return (
    <div className="plant-bar no-print">
      <ShopOutlined aria-hidden />
      {plants.length > 1 ? (
        <select aria-label={t('Plant', '工厂')} value={plant.id} onChange={(event) => choosePlant(event.target.value)}>
          {plants.map(({ id, name }) => (
            <option key={id} value={id}>
              {name}
            </option>
          ))}
        </select>
      ) : (
        plant.name !== companyName && <b>{plant.name}</b>
      )}
      {isDraft ? (
        <Pill tone="warning">{t('Draft', '草稿')}</Pill>
      ) : (
        <span className="muted figure" title={plant.timeZone}>
          {t('Plant time', '工厂时间')} {format.time(now, plant.timeZone)}
        </span>
      )}
      <ForPlanners>
        <Link to="/plants">{t('Manage plants', '工厂管理')}</Link>
      </ForPlanners>
    </div>
  );
}
