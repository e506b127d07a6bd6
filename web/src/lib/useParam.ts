import { useSearchParams } from 'react-router';

/** A choice that is kept in the address, so that it can be linked to and survives a reload. */
export function useParam(name: string, fallback = ''): [string, (value?: string) => void] {
  const [params, setParams] = useSearchParams();
  const set = (value?: string): void => {
    const next = new URLSearchParams(location.search);
    if (value && value !== fallback) next.set(name, value);
    else next.delete(name);
    setParams(next, { replace: true });
  };
  return [params.get(name) ?? fallback, set];
}
