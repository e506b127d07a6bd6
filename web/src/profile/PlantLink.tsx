import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';

/** A plant's name, linked to its page. A member cannot read other plants' pages, and previews its own under Plants. */
export function PlantLink({ id, name }: { id: string; name: string }): ReactNode {
  const { role } = usePerson();
  return id && role !== Role.MEMBER ? <Link to={`/plants/${encodeURIComponent(id)}`}>{name}</Link> : name;
}
