import { lazy, type ReactNode } from 'react';
import { Outlet } from 'react-router';
import { OwnPlant } from '../../fulfilment/ownPlant';
import { useT } from '../../i18n';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { SetupPanel } from '../setup/SetupPanel';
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
    <Page title={plants.data ? t('Set up your plant', '创建工厂') : t('Your plant', '我的工厂')}>
      <Loaded query={plants}>
        {() => (
          <SetupPanel step="plant">
            <PlantForm />
          </SetupPanel>
        )}
      </Loaded>
    </Page>
  );
}
