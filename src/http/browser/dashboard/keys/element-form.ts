/** The form for one field of a hash or member of a set. It shows the element whole, and adds, changes or removes it. */
import { $, $input } from '../../dom.js';
import { isSame, NO_BYTES } from '../bytes.js';
import { type ChangedKey, type Check, change, type Write } from './change.js';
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
  readonly expiresAt?: number;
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

export const saveElement = (owner: ChangedKey): Promise<NameChange> => (isHash ? saveField : saveMember)(owner, edited);

function checkOfName(name: Uint8Array, isThere: boolean): Check {
  const noun = isHash ? 'field' : 'member';
  const otherwise = isThere ? `the ${noun} is gone` : `there is such a ${noun} already`;
  return { read: [isHash ? 'HEXISTS' : 'SISMEMBER', name], is: Number(isThere), otherwise };
}

function checkOfValue({ name, bytes, length = 0 }: NamedElement): Check {
  return bytes === undefined ? { read: ['HSTRLEN', name], is: length } : { read: ['HGET', name], is: bytes };
}

async function saveField(owner: ChangedKey, old: NamedElement | undefined): Promise<NameChange> {
  const name = old?.name ?? nameInput.read();
  const value = valueInput.read();
  const expiry = expiryOf(ttlInput, old && ttlText(old.ttl));
  const checks = [checkOfName(name, old !== undefined)];
  const writes: Write[] = [];
  if (old === undefined || (old.bytes !== undefined && !isSame(value, old.bytes))) {
    if (old !== undefined) checks.push(checkOfValue(old));
    writes.push(['HSETEX', ...expiry, 'FIELDS', 1, name, value]);
  } else if (expiry[0] !== 'KEEPTTL') {
    writes.push(expiry[0] === 'PX' ? ['HPEXPIRE', expiry[1], 'FIELDS', 1, name] : ['HPERSIST', 'FIELDS', 1, name]);
  }
  if (old !== undefined && expiry[0] !== 'KEEPTTL')
    checks.push({ read: ['HPEXPIRETIME', 'FIELDS', 1, name], at: [0], is: old.expiresAt ?? -1 });
  await change(owner, checks, writes);
  return old ? {} : { added: name };
}

async function saveMember(owner: ChangedKey, old: NamedElement | undefined): Promise<NameChange> {
  const added = nameInput.read();
  if (old === undefined) {
    await change(owner, [checkOfName(added, false)], [['SADD', added]]);
    return { added };
  }
  const removed = old.name;
  if (isSame(added, removed)) return {};
  // Adds first, so that the key keeps its TTL.
  const writes: Write[] = [
    ['SADD', added],
    ['SREM', removed],
  ];
  await change(owner, [checkOfName(removed, true), checkOfName(added, false)], writes);
  return { added, removed };
}

export async function removeElement(owner: ChangedKey): Promise<NameChange> {
  if (edited === undefined) return {};
  const removed = edited.name;
  const checks = [checkOfName(removed, true), ...(isHash ? [checkOfValue(edited)] : [])];
  await change(owner, checks, [[isHash ? 'HDEL' : 'SREM', removed]]);
  return { removed };
}
