import type { ReactNode } from 'react';
import { generatePath, Navigate, useParams, useSearchParams } from 'react-router';

/** Leads from a released route to its place under /purchases, with its parameters. */
export function Moved({ to, view }: { to: string; view?: string }): ReactNode {
  const search = new URLSearchParams(useSearchParams()[0]);
  if (view) search.set('view', view);

  return <Navigate to={{ pathname: generatePath(to, useParams()), search: `${search}` }} replace />;
}
