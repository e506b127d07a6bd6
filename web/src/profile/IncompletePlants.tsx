import type { ReactNode } from 'react';
import type { IncompletePlant } from '../gen/millpool/v1/company_pb';
import { type Translate, useT } from '../i18n';
import { Pill } from '../ui/Pill';
import { PlantLink } from './PlantLink';
import '../fulfilment/fulfilment.css';

/** What a plant lacks, and what follows from that. */
export function lackText({ missing, isDraft }: Pick<IncompletePlant, 'missing' | 'isDraft'>, t: Translate): string {
  const names: Record<string, string> = {
    address: t('address', '地址'),
    contact_name: t('contact', '联系人'),
    contact_phone: t('phone', '联系电话'),
    position: t('position', '经纬度'),
  };
  const list = missing.map((field) => names[field] ?? field).join(t(', ', '、'));
  return isDraft
    ? t(`Missing: ${list}. A draft gets no orders until it is complete.`, `还缺：${list}。补全之前为草稿，不能接单。`)
    : t(`Missing: ${list}. Buyers see a warning on its quotes.`, `还缺：${list}。报价时会提醒需求方该厂资料不全。`);
}

interface Props {
  plants: IncompletePlant[];
  action?: (plant: IncompletePlant) => ReactNode;
}

/** To-do lines for plants without an address, a contact or a position. */
export function IncompletePlants({ plants, action }: Props): ReactNode {
  const t = useT();
  if (plants.length === 0) return null;
  const title = t('Incomplete plants', '工厂资料待补全');
  return (
    <section className="panel no-print" aria-label={title}>
      <h2>{title}</h2>
      <ul className="subjects">
        {plants.map((plant) => (
          <li key={plant.plantId}>
            <div className="subject">
              <div className="row">
                <b>
                  <PlantLink id={plant.plantId} name={plant.name} />
                </b>
                {plant.isDraft && <Pill tone="warning">{t('Draft', '草稿')}</Pill>}
              </div>
              {lackText(plant, t)}
            </div>
            <div className="subject-actions">{action?.(plant)}</div>
          </li>
        ))}
      </ul>
    </section>
  );
}
