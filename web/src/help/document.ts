/** A page of the manual, as scripts/manual.ts compiles it from Markdown. */

export type Content = string | Element;

export interface Element {
  tag: string;
  props?: { id?: string; href?: string; src?: string; alt?: string; width?: number; height?: number; start?: number };
  children?: Content[];
}

export interface Document {
  title: string;
  headings: { id: string; text: string; depth: number }[];
  content: Content[];
}

export const CHINESE = '.zh-CN';

/** The heading of `shown` that an anchor in either language names. Translations with as many headings are matched by position. */
export function findHeading(anchor: string, shown: Document, versions: Document[]): string | undefined {
  const parallel = [shown, ...versions].filter(({ headings }) => headings.length === shown.headings.length);
  const names = ({ id }: { id: string }): boolean => id === anchor || encodeURIComponent(id) === anchor;
  return parallel.map(({ headings }) => shown.headings[headings.findIndex(names)]?.id).find(Boolean);
}
