import { lazy, type ReactNode } from 'react';
import { Outlet } from 'react-router';
import { OwnPlant } from '../../fulfilment/ownPlant';
import { useT } from '../../i18n';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { useChosenPlant, usePlants } from './chosen';

const PlantForm = lazy(() => import('./PlantForm'));

/** The pages of the chosen plant, or the first-run form of a member that has none. */
export function NeedsPlant(): ReactNode {
  const [t, plants, plant] = [useT(), usePlants(), useChosenPlant()];
  if (plant)
    return (
      <OwnPlant value={plant.id}>
        <Outlet key={plant.id} />
      </OwnPlant>
    );
  return (
    <Page
      title={plants.data ? t('Set up your plant', '创建工厂') : t('Your plant', '我的工厂')}
      hint={
        plants.data && t('Then add its machines, and say when you lend them.', '创建后即可添加设备、设置共享时段。')
      }
    >
      <Loaded query={plants}>
        {() => (
          <div className="panel plant-narrow">
            <PlantForm />
          </div>
        )}
      </Loaded>
    </Page>
  );
}
