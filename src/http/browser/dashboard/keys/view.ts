/** Reads a key, and shows it in the way of its type. */
import type { ReadName } from '../../../page/edit.js';
import { $, $button, messageOf, setHidden } from '../../dom.js';
import { nameOf } from '../bytes.js';
import { duration, WRITE } from '../numbers.js';
import { ask, askAll, type Database } from '../requests.js';
import { DOCUMENT_TYPE, readDocument, showDocument } from './document.js';
import { ORDERED, showOrdered } from './ordered.js';
import { choose, closeEditor, type KeyFacts, selection, showNothing } from './selection.js';
import { readString, showString } from './string.js';
import { isUnordered, showUnordered, UNORDERED } from './unordered.js';

const BLOOM_FILTER = { noun: 'item', count: 'BF.CARD' } as const;

/** Undefined for a type without elements. */
export function kindOf(type: string): { readonly noun: string; readonly count: ReadName } | undefined {
  if (type === 'MBbloom--') return BLOOM_FILTER;
  return isUnordered(type) ? UNORDERED[type] : ORDERED[type];
}

/** With `keepsPage`, the page of elements that is shown is read again, in place of the first. */
export async function view(key: Uint8Array, db: Database, keepsPage = false): Promise<void> {
  const request = ++selection.viewRequests;
  closeEditor();
  const found = await readKey(key, db).catch(messageOf);
  if (request !== selection.viewRequests) return;
  closeEditor();
  if (typeof found === 'string') showNothing(`${nameOf(key)}: ${found}`);
  else if (found.type === 'none') showNothing(`${nameOf(key)} is gone`);
  else await showKey(found, keepsPage);
  reveal($('.card:has(#facts)'));
}

async function readKey(key: Uint8Array, db: Database): Promise<KeyFacts> {
  const [type, ttl, expiresAt, memory, encoding] = await askAll<
    [string, number, number | string, number | null, string | null]
  >(db, [
    ['TYPE', key],
    ['PTTL', key],
    ['PEXPIRETIME', key],
    ['MEMORY', 'USAGE', key],
    ['OBJECT', 'ENCODING', key],
  ]);
  const facts = { key, db, type, ttl, expiresAt: Number(expiresAt), memory, encoding: atob(encoding ?? '') };
  const kind = kindOf(type);
  if (kind !== undefined) return { ...facts, count: await ask<number>(db, kind.count, key) };
  if (type === DOCUMENT_TYPE) return { ...facts, json: await readDocument(facts) };
  return type === 'string' ? { ...facts, string: await readString(facts) } : facts;
}

async function showKey(facts: KeyFacts, keepsPage: boolean): Promise<void> {
  const { type, string, json } = facts;
  const value = string ?? json;
  const ordered = ORDERED[type];
  choose(facts);
  $('#facts').textContent = factsText(facts);
  setHidden(string === undefined, '#views');
  setHidden(value === undefined, '#value');
  setHidden(!isUnordered(type), '#elements');
  setHidden(ordered === undefined, '#ordered');
  setHidden(type !== 'stream', '#groups');
  setHidden(ordered === undefined && !isUnordered(type), '#element-add');
  $button('#edit-button').disabled = string?.isCut === true;
  $('#edit-button').textContent = value === undefined || json?.isCut ? 'Edit TTL' : 'Edit';
  if (string !== undefined) showString(string);
  else if (json !== undefined) showDocument(json);
  else if (ordered !== undefined) await showOrdered(ordered, facts, keepsPage);
  else if (isUnordered(type)) await showUnordered(type, facts, keepsPage);
}

function factsText({ key, type, ttl, memory, encoding, string, json, count }: KeyFacts): string {
  const length = (string ?? json)?.length;
  const noun = kindOf(type)?.noun ?? '';
  return [
    nameOf(key),
    type,
    encoding !== type && encoding,
    count !== undefined && `${count.toLocaleString('en-US')} ${count === 1 ? noun : `${noun.replace(/y$/, 'ie')}s`}`,
    length !== undefined && `${WRITE.bytes(length)} long`,
    memory !== null && `${WRITE.bytes(memory)} of memory`,
    ttl < 0 ? 'does not expire' : `expires in ${duration(ttl)}`,
  ]
    .filter(Boolean)
    .join(' · ');
}

/** In a narrow window the value is below the key list and may be off screen. */
function reveal(card: HTMLElement): void {
  const { top } = card.getBoundingClientRect();
  if (top < 0 || top > innerHeight - 150) card.scrollIntoView({ block: 'nearest' });
}

$('#ordered-refresh').addEventListener('click', () => {
  if (selection.chosen !== undefined) view(selection.chosen.key, selection.chosen.db, true);
});
