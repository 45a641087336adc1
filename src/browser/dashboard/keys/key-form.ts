/** The form for a new string, and for the value and time to live of an existing key. */
import { $input } from '../../dom.js';
import { NO_BYTES, nameOf, toBytes } from '../bytes.js';
import { ask, askAll, type Command } from '../requests.js';
import { BytesInput, expiryOf, focusFirstInput, showInputs, ttlText } from './inputs.js';
import { type KeyAddress, type KeyFacts, selection, showEditor, showNothing } from './selection.js';

const keyInput = $input('#edit-key');
const valueInput = BytesInput.at('#edit-value', '#edit-hex');
const ttlInput = $input('#edit-ttl');

/** Undefined for a new key. */
let edited: KeyFacts | undefined;

export function openKey(facts: KeyFacts | undefined, opener: Element): void {
  selection.viewRequests++;
  if (facts === undefined) showNothing('A new key.');
  edited = facts;
  showEditor('#edit', { owner: facts, opener });
  keyInput.value = facts === undefined ? '' : nameOf(facts.key);
  keyInput.readOnly = facts !== undefined;
  valueInput.fill(facts?.string?.bytes ?? NO_BYTES);
  showInputs(facts === undefined || facts.type === 'string', valueInput.area, valueInput.hexBox);
  ttlInput.value = ttlText(facts?.ttl);
  focusFirstInput('#edit');
}

/** Resolves to the key that was written. */
export async function saveKey(): Promise<KeyAddress> {
  const old = edited;
  const { key, db } = old ?? { key: toBytes(keyInput.value), db: $input('#db').value };
  const expiry = expiryOf(ttlInput, old && ttlText(old.ttl));
  if (old === undefined || old.type === 'string') {
    const reply = await ask(db, 'SET', key, valueInput.read(), ...expiry, old ? 'XX' : 'NX');
    if (reply === null) throw new Error(old ? 'the key is gone' : 'there is such a key already');
  } else if (expiry[0] !== 'KEEPTTL') {
    const change: Command = expiry[0] === 'PX' ? ['PEXPIRE', key, expiry[1]] : ['PERSIST', key];
    const [found] = await askAll(db, [['EXISTS', key], change]);
    if (found === 0) throw new Error('the key is gone');
  }
  return { key, db };
}
