/** The form for a new string or JSON document, and for the value and time to live of an existing key. */
import { $input } from '../../dom.js';
import { isSame, nameOf, toBytes } from '../bytes.js';
import { type Check, change, type Write } from './change.js';
import { BytesInput, expiryOf, focusFirstInput, showInputs, ttlText } from './inputs.js';
import { type KeyAddress, type KeyFacts, selection, showEditor, showNothing } from './selection.js';

const keyInput = $input('#edit-key');
const valueInput = BytesInput.at('#edit-value', '#edit-hex');
const ttlInput = $input('#edit-ttl');

/** Undefined for a new key. */
let edited: KeyFacts | undefined;
/** What the value's input is for; undefined if it is hidden. */
let valueKind: 'string' | 'json' | undefined;

const shownValue = (facts: KeyFacts | undefined): Uint8Array =>
  facts?.string?.bytes ?? toBytes(facts?.json?.text ?? '');

export function openKey(facts: KeyFacts | undefined, opener: Element, newKind: 'string' | 'json' = 'string'): void {
  selection.viewRequests++;
  if (facts === undefined) showNothing('A new key.');
  edited = facts;
  showEditor('#edit', { owner: facts, opener });
  keyInput.value = facts === undefined ? '' : nameOf(facts.key);
  keyInput.readOnly = facts !== undefined;
  valueKind =
    facts === undefined ? newKind : facts.string ? 'string' : facts.json?.isCut === false ? 'json' : undefined;
  valueInput.fill(shownValue(facts));
  showInputs(valueKind !== undefined, valueInput.area);
  showInputs(valueKind === 'string', valueInput.hexBox);
  ttlInput.value = ttlText(facts?.ttl);
  focusFirstInput('#edit');
}

/** That a string or a document still has the value that was read, as far as it was. */
export function checksOfValue({ string, json }: KeyFacts): Check[] {
  if (json?.stored !== undefined) return [{ read: ['JSON.GET'], is: json.stored }];
  if (string === undefined) return [];
  return [
    { read: ['STRLEN'], is: string.length },
    { read: ['GETRANGE', 0, string.bytes.length - 1], is: string.bytes },
  ];
}

/** Writes what the user has edited, and nothing else. Resolves to the key. */
export async function saveKey(): Promise<KeyAddress> {
  const old = edited;
  const owner = old ?? { key: toBytes(keyInput.value), db: $input('#db').value, type: undefined };
  const expiry = expiryOf(ttlInput, ttlText(old?.ttl));
  const value = valueInput.read();
  const checks: Check[] = [];
  const writes: Write[] = [];
  if (old === undefined) writes.push(valueKind === 'json' ? ['JSON.SET', '$', value] : ['SET', value]);
  else if (valueKind !== undefined && !isSame(value, shownValue(old))) {
    checks.push(...checksOfValue(old));
    writes.push(valueKind === 'json' ? ['JSON.SET', '$', value] : ['SET', value, 'KEEPTTL']);
  }
  if (expiry[0] !== 'KEEPTTL') {
    if (old !== undefined) checks.push({ read: ['PEXPIRETIME'], is: old.expiresAt });
    writes.push(expiry[0] === 'PX' ? ['PEXPIRE', expiry[1]] : ['PERSIST']);
  }
  await change(owner, checks, writes);
  return owner;
}
