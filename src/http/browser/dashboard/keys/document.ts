/** Reads and shows a JSON document. Of a large one, only its outline is fetched. */
import { $ } from '../../dom.js';
import { fromBase64, textOf } from '../bytes.js';
import { ask, askAll } from '../requests.js';
import { type KeyAddress, SHOWN_BYTES, type StoredDocument } from './selection.js';
import { indented } from './string.js';

export const DOCUMENT_TYPE = 'ReJSON-RL';
/** The commands that count what a value has, and the word for that. */
const COUNTS: Readonly<Record<string, readonly [command: string, noun: string]>> = {
  object: ['JSON.OBJLEN', 'members'],
  array: ['JSON.ARRLEN', 'elements'],
  string: ['JSON.STRLEN', 'bytes'],
};

export async function readDocument({ key, db }: KeyAddress): Promise<StoredDocument> {
  const [length, type] = await askAll<[number, string[]]>(db, [
    ['JSON.DEBUG', 'MEMORY', key],
    ['JSON.TYPE', key],
  ]);
  const rootType = atob(type[0] ?? '');
  const count = COUNTS[rootType];
  if (length <= SHOWN_BYTES || count === undefined) {
    const stored = fromBase64((await ask<string | null>(db, 'JSON.GET', key)) ?? '');
    return { text: indented(textOf(stored) ?? ''), stored, length, isCut: false };
  }
  const members = (await ask<number>(db, count[0], key)).toLocaleString('en-US');
  const text = `The ${rootType} has ${members} ${count[1]}, too much to show. JSON.GET with a path reads a part.`;
  return { text, length, isCut: true };
}

export function showDocument({ text }: StoredDocument): void {
  $('#value').textContent = text;
}
