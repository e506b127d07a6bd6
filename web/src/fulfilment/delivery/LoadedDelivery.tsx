import { Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { Loaded } from '../../ui/Loaded';
import { useLines } from './api';
import { type Anchor, type Line, travellingWith } from './lines';

interface Props {
  title: string;
  anchors: Anchor[];
  onClose(): void;
  children(lines: Line[]): ReactNode;
}

/** Loads a delivery for a dialog, once: a poll must not change what the person agrees to. */
export function LoadedDelivery({ title, anchors, onClose, children }: Props): ReactNode {
  const [lines, setLines] = useState<Line[]>();
  const query = useLines(lines ? '' : anchors[0]!.bookingId);
  if (lines) return children(lines);

  if (query.data && !query.isFetching) setLines(travellingWith(query.data, anchors));
  return (
    <Modal open title={title} footer={null} onCancel={onClose}>
      <Loaded query={query}>{() => null}</Loaded>
    </Modal>
  );
}
