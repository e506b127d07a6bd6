import { useEffect, useState } from 'react';

let reference = { allianceMs: Date.now(), localMs: Date.now(), scale: 1 };

/** Aligns with the alliance's clock, which runs faster in a demo and is right when this computer's is not. */
export function setClock(allianceMs: number, scale: number): void {
  reference = { allianceMs, localMs: Date.now(), scale: Math.max(1, scale) };
}

/** The alliance's time, seconds since the Unix epoch. Use it instead of `Date.now()`. */
export function nowS(): number {
  return Math.floor((reference.allianceMs + (Date.now() - reference.localMs) * reference.scale) / 1000);
}

export function useNow(everyMs = 5000): number {
  const [now, setNow] = useState(nowS);
  useEffect(() => {
    const timer = setInterval(() => setNow(nowS()), everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
  return now;
}
