/** Stores what was measured, and writes the documents that show it. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { printProgress } from '../support/run.js';
import { documentsOf, README_TABLE } from './documents.js';
import type { Measured, Stored } from './measured.js';
import { PART_NAMES, type PartName } from './parts.js';

export const ROOT = new URL('../../', import.meta.url);

const read = (path: string): string => readFileSync(new URL(path, ROOT), 'utf8');
const pathOf = (name: PartName): string => `bench/figures/${name}.json`;

export function loadStored(): Stored {
  const names = PART_NAMES.filter((name) => existsSync(new URL(pathOf(name), ROOT)));
  return Object.fromEntries(names.map((name) => [name, JSON.parse(read(pathOf(name)))]));
}

function write(path: string, text: string): void {
  writeFileSync(new URL(path, ROOT), text);
  printProgress(`written: ${path}\n`);
}

export function store(name: PartName, run: Measured): void {
  const json = JSON.stringify(run, undefined, 1);
  // A list of samples takes one line.
  write(pathOf(name), `${json.replace(/\[[^[\]{}]*\]/g, (list) => list.replace(/\n */g, ''))}\n`);
}

export function writeDocuments(): void {
  const readme = read('README.md');
  for (const [path, text] of Object.entries(documentsOf(loadStored(), readme))) write(path, text);
  if (!README_TABLE.test(readme)) throw new Error('README.md has no lines <!-- figures --> and <!-- /figures -->');
}
