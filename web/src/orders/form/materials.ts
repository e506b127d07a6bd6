import type { CatalogueEntry } from '../../gen/millpool/v1/catalogue_pb';
import { parseNumber, SYMBOLS } from '../../lib/number';
import type { Draft } from './draft';

/** Typical densities by catalogue group, g/cm³. */
const DENSITIES = new Map(
  Object.entries({
    aluminium: 2.7,
    steel: 7.85,
    'stainless-steel': 7.93,
    'cast-iron': 7.2,
    copper: 8.7,
    titanium: 4.5,
    superalloy: 8.3,
    magnesium: 1.8,
    zinc: 6.7,
    carbide: 14.5,
    plastic: 1.3,
    composite: 1.7,
    graphite: 1.8,
    ceramic: 3.9,
  }),
);
const STEEL = 7.85;

function fold(name: string): string {
  return name.normalize('NFKC').toLowerCase().replace(/[\s-]/g, '');
}

function namesOf(entry: CatalogueEntry): string[] {
  return [entry.id, ...entry.aliases].map(fold);
}

/** The entry with the longest name that the text contains, so that "6061-T6" and "45号钢" are found. */
function entryOf(text: string, entries: CatalogueEntry[]): CatalogueEntry | undefined {
  const typed = fold(text);
  let [best, longest] = [undefined as CatalogueEntry | undefined, 0];
  for (const entry of entries) {
    for (const name of namesOf(entry)) {
      if (name.length > longest && typed.includes(name)) [best, longest] = [entry, name.length];
    }
  }
  return best;
}

/** An entry and the groups above it. */
function lineage(entry: CatalogueEntry | undefined, entries: CatalogueEntry[]): CatalogueEntry[] {
  if (!entry) return [];
  const group = entry.group ? entries.find(({ id }) => id === entry.group) : undefined;
  return [entry, ...lineage(group, entries)];
}

/** The ids under which a price list may have this material or step, most specific first. */
export function idsOf(text: string, entries: CatalogueEntry[]): string[] {
  return [fold(text), ...lineage(entryOf(text, entries), entries).map(({ id }) => id)];
}

/** Entries that match in any language: exact names first, then parts of names, then members of matching groups. */
export function searchCatalogue(text: string, entries: CatalogueEntry[]): CatalogueEntry[] {
  const typed = fold(text);
  const matches = (entry: CatalogueEntry): boolean => namesOf(entry).some((name) => name.includes(typed));
  const exact = entries.filter((entry) => namesOf(entry).includes(typed));
  const members = entries.filter((entry) => lineage(entry, entries).some(matches));
  return [...new Set([...exact, ...entries.filter(matches), ...members])];
}

/** In g/cm³; undefined for an unknown material. */
export function densityOf(material: string, materials: CatalogueEntry[]): number | undefined {
  return lineage(entryOf(material, materials), materials)
    .map(({ id }) => DENSITIES.get(id))
    .find(Boolean);
}

/** The stock's mass in kg, to the gram; undefined while its size is incomplete. An unknown material counts as steel. */
export function estimateMassKg(draft: Draft, materials: CatalogueEntry[]): number | undefined {
  const density = densityOf(draft.material, materials) ?? STEEL;
  const section =
    draft.shape === 'round'
      ? (Math.PI / 4) * parseNumber(draft.diameter, SYMBOLS.diameter) ** 2
      : parseNumber(draft.width, SYMBOLS.mm) * parseNumber(draft.height, SYMBOLS.mm);
  const grams = (section * parseNumber(draft.length, SYMBOLS.mm) * density) / 1000;
  return grams > 0 ? Math.max(1, Math.round(grams)) / 1000 : undefined;
}
