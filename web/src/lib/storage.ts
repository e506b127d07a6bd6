/** Web storage as JSON. A browser may refuse or fill it, and the app then works without. */

type Area = 'localStorage' | 'sessionStorage';

export function loadText(area: Area, key: string): string | undefined {
  try {
    return window[area].getItem(`millpool.${key}`) ?? undefined;
  } catch {
    return undefined;
  }
}

export function load<T>(area: Area, key: string): T | undefined {
  const text = loadText(area, key);
  try {
    return text === undefined ? undefined : (JSON.parse(text) as T);
  } catch {
    return undefined;
  }
}

/** Saving `undefined` removes the key. */
export function save(area: Area, key: string, value: unknown): void {
  try {
    if (value === undefined) window[area].removeItem(`millpool.${key}`);
    else window[area].setItem(`millpool.${key}`, JSON.stringify(value));
  } catch {
    // Only the convenience is lost.
  }
}
