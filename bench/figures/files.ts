/** Stores what was measured, and writes the documents that show it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { printProgress } from '../support/run.js';
import { documentsOf, README_TABLE } from './documents.js';
import type { Stored } from './measured.js';

const ROOT = new URL('../../', import.meta.url);

const read = (path: string): string => readFileSync(new URL(path, ROOT), 'utf8');
const load = <Name extends keyof Stored>(name: Name): Stored[Name] => JSON.parse(read(`bench/figures/${name}.json`));

function write(path: string, text: string): void {
  writeFileSync(new URL(path, ROOT), text);
  printProgress(`written: ${path}\n`);
}

export function store<Name extends keyof Stored>(name: Name, run: Omit<Stored[Name], 'date'>): void {
  const json = JSON.stringify({ date: new Date().toISOString().slice(0, 10), ...run }, undefined, 1);
  // A list of samples takes one line.
  write(`bench/figures/${name}.json`, `${json.replace(/\[[^[\]{}]*\]/g, (list) => list.replace(/\n */g, ''))}\n`);
}

export function writeDocuments(): void {
  const readme = read('README.md');
  const stored = {
    measured: load('measured'),
    network: load('network'),
    replicated: load('replicated'),
    hits: load('hits'),
    next: load('next'),
  };
  for (const [path, text] of Object.entries(documentsOf(stored, readme))) write(path, text);
  if (!README_TABLE.test(readme)) throw new Error('README.md has no lines <!-- figures --> and <!-- /figures -->');
}
