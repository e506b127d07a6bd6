import { useState } from 'react';
import { useNavigate, useSearchParams } from 'react-router';

/** A choice that is kept in the address, so that it can be linked to and survives a reload. */
export function useParam(name: string, fallback = ''): [string, (value?: string) => void] {
  const [params] = useSearchParams();
  const navigate = useNavigate();
  const set = (value?: string): void => {
    const next = new URLSearchParams(location.search);
    if (value && value !== fallback) next.set(name, value);
    else next.delete(name);

    // The router's own path lags behind the address.
    void navigate({ pathname: location.pathname, search: `${next}` }, { replace: true });
  };
  return [params.get(name) ?? fallback, set];
}

/** A list's filter, kept in the address; changing it resets `?page=`. The address lags typing, so a copy feeds the input. */
export function useFilter(name: string): [string, (value: string) => void] {
  const [[stored, store], [, setPage]] = [useParam(name), useParam('page')];
  const [value, setValue] = useState(stored);
  const set = (next: string): void => {
    setValue(next);
    store(next);
    if (new URLSearchParams(location.search).has('page')) setPage();
  };
  return [value, set];
}

/** A table's page number, kept in `?page=`. */
export function usePageNumber(): { current: number; onChange(page: number): void } {
  const [page, setPage] = useParam('page', '1');
  return { current: Math.max(1, parseInt(page) || 1), onChange: (next) => setPage(`${next}`) };
}
