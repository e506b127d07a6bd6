import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useMemo } from 'react';
import { type CatalogueEntry, CatalogueService, type GetCatalogueResponse } from '../gen/millpool/v1/catalogue_pb';
import { MachineClass } from '../gen/millpool/v1/common_pb';
import { type Translate, translators, useT } from '../i18n';
import { clientOf } from './client';

export const catalogueService = clientOf(CatalogueService);

const BUILT_IN: Partial<Record<MachineClass, string>> = {
  [MachineClass.LATHE]: 'lathe',
  [MachineClass.MILL]: 'mill',
  [MachineClass.FIVE_AXIS]: 'five-axis',
  [MachineClass.GRINDER]: 'grinder',
  [MachineClass.CMM]: 'cmm',
};

/** The class of a machine that has only a name. */
const UNCLASSIFIED = 'unclassified';

/** The catalogue id of the class of a machine, an operation or a plan row. */
export function classId(of: { class: MachineClass; className: string }): string {
  return BUILT_IN[of.class] ?? of.className;
}

/** Two characters or more: 车床 names a class, 车 only a process. */
const HAN = /\p{Script=Han}{2}/u;

/** An entry's name: in Chinese its first Chinese alias, unless it is a grade such as 6061. */
export function entryName(entry: CatalogueEntry, t: Translate): string {
  if (entry.id === '3d-printer') return t('3D printer', '3D 打印');
  if (/\d/.test(entry.id)) return entry.id;
  // Plants call only a machine without a tool changer 铣床, and the class has both kinds.
  if (entry.id === 'mill') return t('Mill', '加工中心/铣床');
  const words = entry.id
    .replace(/\b(cmm|edm|cnc)\b/g, (word) => word.toUpperCase())
    .replace(/five-|-/g, (dash) => (dash === '-' ? ' ' : dash));
  const english = words.charAt(0).toUpperCase() + words.slice(1);
  return t(english, entry.aliases.find((alias) => HAN.test(alias)) ?? english);
}

/**
 * Translates an entry's id, or its name in either language. Other aliases stay as they were typed, because one such as 304L
 * says more than its entry.
 */
export function namer(entries: CatalogueEntry[], t: Translate): (text: string) => string {
  const names = new Map(
    entries.flatMap((entry) =>
      [entry.id, entryName(entry, translators.en), entryName(entry, translators.zh)].map(
        (text) => [text.toLowerCase(), entryName(entry, t)] as const,
      ),
    ),
  );
  return (text) => names.get(text.toLowerCase()) ?? text;
}

export interface Names {
  classes: CatalogueEntry[];
  materials: CatalogueEntry[];
  outsideSteps: CatalogueEntry[];
  /** Each gives an unknown id back as it is. */
  className(id: string): string;
  materialName(id: string): string;
  outsideStepName(id: string): string;
}

export function useCatalogueQuery(): UseQueryResult<GetCatalogueResponse> {
  return useQuery({
    queryKey: ['catalogue'],
    queryFn: () => catalogueService.getCatalogue({}),
    staleTime: 60_000,
  });
}

export function useCatalogue(): Names {
  const [t, { data }] = [useT(), useCatalogueQuery()];
  return useMemo(() => {
    const { classes = [], materials = [], outsideSteps = [] } = data?.catalogue ?? {};
    const className = namer(classes, t);
    return {
      classes,
      materials,
      outsideSteps,
      className: (id) => (id === UNCLASSIFIED ? t('Unclassified', '未分类') : className(id)),
      materialName: namer(materials, t),
      outsideStepName: namer(outsideSteps, t),
    };
  }, [data, t]);
}
