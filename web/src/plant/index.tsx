import type { ReactNode } from 'react';
import { AreaRoutes } from '../shell/AreaRoutes';
import { Frame } from '../shell/Frame';

export default function Area(): ReactNode {
  return (
    <Frame>
      <AreaRoutes home="/work">{null}</AreaRoutes>
    </Frame>
  );
}
