/** Links in the docs, and file names in docs and comments, must lead somewhere. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { expect, it } from 'vitest';

const urlOf = (path: string) => new URL(`../../../${path}`, import.meta.url);
const read = (path: string) => readFileSync(urlOf(path), 'utf8');
const FILES = ['src', 'docs', 'bench', 'scripts', 'test']
  .flatMap((folder) => readdirSync(urlOf(folder), { recursive: true }).map((name) => `${folder}/${name}`))
  .map((path) => path.replaceAll('\\', '/'))
  .filter((path) => /\.(ts|mjs|md)$/.test(path) && !path.startsWith('bench/out/'))
  .concat('README.md', 'CONTRIBUTING.md', 'SECURITY.md', 'native-free-notes.md', 'vitest.config.ts');

function anchorsOf(page: string): string[] {
  const titles =
    read(page)
      .toLowerCase()
      .match(/(?<=^#+ ).*/gm) ?? [];
  return titles.map((title) => title.replace(/[^\w -]/g, '').replaceAll(' ', '-'));
}

it('links in the docs lead to existing files and headings', () => {
  const links = FILES.filter((path) => path.endsWith('.md')).flatMap((page) =>
    [...read(page).matchAll(/\]\(([\w./-]*)(?:#([\w-]+))?\)/g)].map(([, path, anchor]) => ({
      page,
      target: path ? posix.join(posix.dirname(page), path) : page,
      anchor,
    })),
  );
  expect(links.length).toBeGreaterThan(100);
  const broken = links.filter(
    ({ target, anchor }) => !existsSync(urlOf(target)) || (anchor && !anchorsOf(target).includes(anchor)),
  );
  expect(broken).toEqual([]);
});

it('pages for users name no source file', () => {
  const pages = FILES.filter((path) => /^(README|docs\/(guide|operate|reference)\/.*)\.md$/.test(path));
  expect(pages.length).toBeGreaterThan(20);
  expect(pages.filter((page) => /\]\([./]*src\/|\w\.ts\b/.test(read(page)))).toEqual([]);
});

it('docs and comments name only files that exist', () => {
  const suffixes = new Set(FILES.flatMap((path) => path.split('/').map((_, i, parts) => parts.slice(i).join('/'))));
  const mentions = FILES.flatMap((file) => {
    const prose = file.endsWith('.md') ? read(file) : (read(file).match(/^\s*(\/\*|\* |\/\/).*/gm) ?? []).join('\n');
    return [...prose.matchAll(/\w[\w/.-]*(?<!\bd)\.(ts|md)\b/g)].map(([name]) => ({ file, name }));
  });
  expect(mentions.length).toBeGreaterThan(100);
  expect(mentions.filter(({ name }) => !suffixes.has(name))).toEqual([]);
});
