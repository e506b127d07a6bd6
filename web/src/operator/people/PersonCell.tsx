import type { ReactNode } from 'react';
import type { Person } from '../../gen/millpool/v1/people_pb';
import { TwoLines } from '../parts/DataTable';

/** A name over a login. An email address that does not fit breaks before its @. */
export function PersonCell({ person: { name, login } }: { person: Person }): ReactNode {
  const [user, ...domain] = login.split(/(?=@)/);
  return (
    <TwoLines
      first={name}
      second={
        <>
          {user}
          <wbr />
          {domain.join('')}
        </>
      }
    />
  );
}
