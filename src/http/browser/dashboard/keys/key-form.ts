/** The form for a new string or JSON document, and for the value and time to live of an existing key. */
import { $input } from '../../dom.js';
import { nameOf, toBytes } from '../bytes.js';
import { ask, askAll, type Command } from '../requests.js';
import { BytesInput, expiryOf, focusFirstInput, showInputs, ttlText } from './inputs.js';
import { type KeyAddress, type KeyFacts, selection, showEditor, showNothing } from './selection.js';

const keyInput = $input('#edit-key');
const valueInput = BytesInput.at('#edit-value', '#edit-hex');
const ttlInput = $input('#edit-ttl');

/** Undefined for a new key. */
let edited: KeyFacts | undefined;
/** What the value's input is for; undefined if it is hidden. */
let valueKind: 'string' | 'json' | undefined;

export function openKey(facts: KeyFacts | undefined, opener: Element, newKind: 'string' | 'json' = 'string'): void {
  selection.viewRequests++;
  if (facts === undefined) showNothing('A new key.');
  edited = facts;
  showEditor('#edit', { owner: facts, opener });
  keyInput.value = facts === undefined ? '' : nameOf(facts.key);
  keyInput.readOnly = facts !== undefined;
  valueKind =
    facts === undefined ? newKind : facts.string ? 'string' : facts.json?.isCut === false ? 'json' : undefined;
  valueInput.fill(facts?.string?.bytes ?? toBytes(facts?.json?.text ?? ''));
  showInputs(valueKind !== undefined, valueInput.area);
  showInputs(valueKind === 'string', valueInput.hexBox);
  ttlInput.value = ttlText(facts?.ttl);
  focusFirstInput('#edit');
}

/** Resolves to the key that was written. */
export async function saveKey(): Promise<KeyAddress> {
  const old = edited;
  const { key, db } = old ?? { key: toBytes(keyInput.value), db: $input('#db').value };
  const expiry = expiryOf(ttlInput, old && ttlText(old.ttl));
  if (valueKind !== undefined) {
    const value = valueInput.read();
    const write: Command = valueKind === 'json' ? ['JSON.SET', key, '$', value] : ['SET', key, value, ...expiry];
    const reply = await ask(db, ...write, old ? 'XX' : 'NX');
    if (reply === null) throw new Error(old ? 'the key is gone' : 'there is such a key already');
  }
  if (valueKind !== 'string' && expiry[0] !== 'KEEPTTL') {
    const change: Command = expiry[0] === 'PX' ? ['PEXPIRE', key, expiry[1]] : ['PERSIST', key];
    const [found] = await askAll(db, [['EXISTS', key], change]);
    if (found === 0) throw new Error('the key is gone');
  }
  return { key, db };
}
