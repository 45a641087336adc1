/** The form for one field of a hash or member of a set. It shows the element whole, and adds, changes or removes it. */
import { $, $input } from '../../dom.js';
import { isSame, NO_BYTES } from '../bytes.js';
import { ask, type Command } from '../requests.js';
import { BytesInput, expiryOf, focusFirstInput, showInputs, ttlText } from './inputs.js';
import { type KeyAddress, selection, showEditor } from './selection.js';

export type Unordered = 'hash' | 'set';

/** A member has only a name. */
export interface NamedElement {
  readonly name: Uint8Array;
  readonly length?: number;
  /** Undefined if the value is too long to fetch. */
  readonly bytes?: Uint8Array | undefined;
  readonly ttl?: number;
}

/** The names that a change has added and removed. */
export interface NameChange {
  readonly added?: Uint8Array;
  readonly removed?: Uint8Array;
}

export const ELEMENT_TITLES = { hash: 'Field', set: 'Member' };

const keyInput = $input('#element-key');
const nameInput = BytesInput.at('#element-name', '#element-name-hex');
const valueInput = BytesInput.at('#element-value', '#element-value-hex');
const ttlInput = $input('#element-ttl');

let isHash = false;
/** Undefined for a new element. */
let edited: NamedElement | undefined;

/** Without an owner, the form also asks for the name of a new key. */
export function openElement(type: Unordered, owner?: KeyAddress, element?: NamedElement): void {
  const isReadOnly = !selection.mayWrite;
  const isNew = element === undefined;
  isHash = type === 'hash';
  edited = element;
  showEditor('#element', { owner, opener: document.activeElement });
  $('#element-title').textContent = ELEMENT_TITLES[type];
  keyInput.value = '';
  nameInput.fill(element?.name ?? NO_BYTES);
  valueInput.fill(element?.bytes ?? NO_BYTES);
  ttlInput.value = ttlText(element?.ttl);
  showInputs(owner === undefined, keyInput);
  showInputs(isHash && (isNew || element.bytes !== undefined), valueInput.area, valueInput.hexBox);
  showInputs(isHash, ttlInput);
  nameInput.setReadOnly(isReadOnly || (isHash && !isNew));
  valueInput.setReadOnly(isReadOnly);
  ttlInput.readOnly = isReadOnly;
  $('#element-save').hidden = isReadOnly;
  $('#element-remove').hidden = isReadOnly || isNew;
  $('#element-remove').textContent = 'Remove';
  if (!focusFirstInput('#element')) nameInput.area.focus();
}

export const saveElement = (owner: KeyAddress): Promise<NameChange> => (isHash ? saveField : saveMember)(owner, edited);

async function saveField({ key, db }: KeyAddress, old: NamedElement | undefined): Promise<NameChange> {
  const name = nameInput.read();
  const value = valueInput.read();
  const expiry = expiryOf(ttlInput, old && ttlText(old.ttl));
  // An untouched value is not written back: another client may have changed it.
  if (old === undefined || (old.bytes !== undefined && !isSame(value, old.bytes))) {
    const done = await ask(db, 'HSETEX', key, old ? 'FXX' : 'FNX', ...expiry, 'FIELDS', 1, name, value);
    if (done === 0) throw new Error(old ? 'the field is gone' : 'there is such a field already');
  } else if (expiry[0] !== 'KEEPTTL') {
    const head: Command = expiry[0] === 'PX' ? ['HPEXPIRE', key, expiry[1]] : ['HPERSIST', key];
    const [code] = await ask<number[]>(db, ...head, 'FIELDS', 1, name);
    if (code === -2) throw new Error('the field is gone');
  }
  return old ? {} : { added: name };
}

async function saveMember({ key, db }: KeyAddress, old: NamedElement | undefined): Promise<NameChange> {
  const name = nameInput.read();
  if (old !== undefined && isSame(name, old.name)) return {};
  // Add first, so that a failure loses nothing and the key keeps its TTL.
  if ((await ask(db, 'SADD', key, name)) === 0) throw new Error('there is such a member already');
  if (old === undefined) return { added: name };
  await ask(db, 'SREM', key, old.name);
  return { added: name, removed: old.name };
}

export async function removeElement({ key, db }: KeyAddress): Promise<NameChange> {
  if (edited === undefined) return {};
  const removed = edited.name;
  await ask(db, isHash ? 'HDEL' : 'SREM', key, removed);
  return { removed };
}
