/** Compiles the Markdown in docs/ to element trees, so that the browser needs no parser and inserts no HTML. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import Slugger from 'github-slugger';
import { Marked, type MarkedToken, type Token, type Tokens } from 'marked';
import type { Plugin } from 'vite';
import { CHINESE, type Content, type Document, type Element } from '../src/help/document.ts';

export const DOCS = join(import.meta.dirname, '../../docs');

const markdown = new Marked({
  extensions: [
    {
      // Formulas are shown as their TeX source, whose underscores must not become emphasis.
      name: 'math',
      level: 'inline',
      start: (source) => source.indexOf('$'),
      tokenizer(source) {
        const match = /^\$([^$`\n]+)\$/.exec(source);
        return match ? { type: 'codespan', raw: match[0], text: match[1] } : undefined;
      },
    },
  ],
});

/** The app's own language button replaces this line. */
const LANGUAGE_LINK = /^\[(中文|English)\]\(\S+\)$/m;
/** Browsers would show a space for a line break in Chinese text. */
const CHINESE_LINE_BREAK = /(?<=[，。；：、])\n */g;
/** Comments mark the generated tables. */
const COMMENT = /^<!--[^>]*-->\s*$/;

const plain = (content: Content[] = []): string =>
  content.map((item) => (typeof item === 'string' ? item : plain(item.children))).join('');

/** A picture's size, which keeps the page from moving away from its anchor while pictures load. */
function sizeOf(file: string): Element['props'] {
  if (!existsSync(file)) return {};
  const bytes = readFileSync(file);
  if (file.endsWith('.png')) return { width: bytes.readUInt32BE(16), height: bytes.readUInt32BE(20) };
  const box = /viewBox="0 0 (\d+) (\d+)"/.exec(bytes.toString());
  return box ? { width: Number(box[1]), height: Number(box[2]) } : {};
}

/** The path from docs/ to what a link in `file` names. */
const pathInDocs = (href: string, file: string): string => relative(DOCS, join(dirname(file), href));

/** Where a link leads in the app. Source files are not served, so links to them have no target. */
function targetOf(href: string, file: string): string | undefined {
  if (/^(#|https?:\/\/)/.test(href)) return href;
  const [, page, chinese, anchor = ''] = /^([\w/-]+)(\.zh-CN)?\.md(#.*)?$/.exec(pathInDocs(href, file)) ?? [];
  if (!page) return undefined;
  // A Chinese summary links to its English original for the full rules.
  const isOriginal = !chinese && file.endsWith(`${CHINESE}.md`);
  const language = chinese && !file.endsWith(`${CHINESE}.md`) ? '?lang=zh' : isOriginal ? '?lang=en' : '';
  return `/help/${page}${language}${anchor}`;
}

export function compile(source: string, file: string): Document {
  const document: Document = { title: '', headings: [], content: [] };
  const slugger = new Slugger();
  const all = (tokens: Token[]): Content[] => tokens.flatMap((token) => convert(token as MarkedToken));
  const row = (cells: Tokens.TableCell[]): Element => ({
    tag: 'tr',
    children: cells.map((cell) => ({ tag: cell.header ? 'th' : 'td', children: all(cell.tokens) })),
  });

  function convert(token: MarkedToken): Content | Content[] {
    switch (token.type) {
      case 'heading': {
        const children = all(token.tokens);
        const [text, id] = [plain(children), slugger.slug(plain(children))];
        if (token.depth === 1) {
          document.title = text;
          return [];
        }
        document.headings.push({ id, text, depth: token.depth });
        return { tag: `h${token.depth}`, props: { id }, children };
      }
      case 'paragraph':
        return { tag: 'p', children: all(token.tokens) };
      case 'strong':
      case 'em':
      case 'del':
      case 'blockquote':
        return { tag: token.type, children: all(token.tokens) };
      case 'list':
        return {
          tag: token.ordered ? 'ol' : 'ul',
          props: { start: token.start || undefined },
          children: token.items.map((item) => ({ tag: 'li', children: all(item.tokens) })),
        };
      case 'table':
        return {
          tag: 'table',
          children: [
            { tag: 'thead', children: [row(token.header)] },
            { tag: 'tbody', children: token.rows.map(row) },
          ],
        };
      case 'code':
        return { tag: 'pre', children: [token.text] };
      case 'codespan':
        return { tag: 'code', children: [token.text] };
      case 'link': {
        const href = targetOf(token.href, file);
        return href ? { tag: 'a', props: { href }, children: all(token.tokens) } : all(token.tokens);
      }
      case 'image': {
        const src = pathInDocs(token.href, file);
        return { tag: 'img', props: { src, alt: token.text, ...sizeOf(join(DOCS, src)) } };
      }
      case 'text':
        return token.tokens ? all(token.tokens) : token.text.replace(CHINESE_LINE_BREAK, '');
      case 'escape':
        return token.text;
      case 'html':
        return COMMENT.test(token.text) ? [] : token.text;
      case 'br':
      case 'hr':
        return { tag: token.type };
      default:
        return [];
    }
  }

  document.content = all(markdown.lexer(source.replace(LANGUAGE_LINK, '')));
  return document;
}

/** Loads `PAGE.md?document` as a `Document`. */
export function manual(): Plugin {
  return {
    name: 'manual',
    load: {
      filter: { id: /\.md\?document$/ },
      handler(id) {
        const [file = ''] = id.split('?');
        this.addWatchFile(file);
        const document = compile(readFileSync(file, 'utf8'), file);
        return `export default ${JSON.stringify(document)}`;
      },
    },
  };
}
