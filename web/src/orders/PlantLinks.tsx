import { Fragment, type ReactNode } from 'react';
import { useFullPlantName } from '../company/members';
import { useT } from '../i18n';
import { PlantLink } from '../profile/PlantLink';

/** Each of these plants once, as a link to its page. */
export function PlantLinks({ ids }: { ids: string[] }): ReactNode {
  const [t, plantName] = [useT(), useFullPlantName()];
  return [...new Set(ids)].map((id, index) => (
    <Fragment key={id}>
      {index > 0 && t(', ', '、')}
      <PlantLink id={id} name={plantName(id)} />
    </Fragment>
  ));
}
