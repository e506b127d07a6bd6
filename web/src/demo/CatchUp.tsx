import { type ReactNode, useState } from 'react';
import { nowS } from '../lib/clock';
import { useBoard } from '../own/api';
import CatchUpDialog from '../own/catchup/CatchUpDialog';
import { DAY_S } from '../plant/common/time';
import { useChosenPlant } from '../plant/plants/chosen';
import { Loaded } from '../ui/Loaded';

function AtPlant({ plantId, onClose }: { plantId: string; onClose(): void }): ReactNode {
  const [startS] = useState(nowS);
  const query = useBoard(plantId, startS, startS + DAY_S);

  return (
    !query.isPending && <Loaded query={query}>{(board) => <CatchUpDialog board={board} onClose={onClose} />}</Loaded>
  );
}

/** Opens the planning board's own dialog, which shows the late orders now and under each remedy. */
export default function CatchUp({ onClose }: { onClose(): void }): ReactNode {
  const plant = useChosenPlant();
  return plant && <AtPlant plantId={plant.id} onClose={onClose} />;
}
