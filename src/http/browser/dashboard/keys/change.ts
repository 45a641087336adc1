/** The one way in which the key browser writes: atomically, and only if what the user has seen still holds. */
import type { EditOutcome, EditRequest, ReadName, WriteName } from '../../../page/edit.js';
import { toBase64, toBytes } from '../bytes.js';
import type { KeyAddress } from './selection.js';

type Word = string | number | Uint8Array;

/** A command without its key. */
export type Write = readonly [name: WriteName, ...args: Word[]];

export interface Check {
  /** A command without its key. */
  readonly read: readonly [name: ReadName, ...args: Word[]];
  /** The indexes that lead to a part of the reply. */
  readonly at?: readonly number[];
  readonly is: Word | null;
  /** The message if the reply differs. */
  readonly otherwise?: string;
}

/** A check has failed, and nothing was written. */
export class Conflict extends Error {}

const CHANGED = 'the key has changed meanwhile, so nothing was written; choose it again to see how';

const encoded = (word: Word): string => toBase64(word instanceof Uint8Array ? word : toBytes(String(word)));

/** That a key is still there, with its type; or that a new key is missing. */
function checksOfKey({ type }: ChangedKey): Check[] {
  if (type === undefined) return [{ read: ['EXISTS'], is: 0, otherwise: 'there is such a key already' }];
  return [
    { read: ['EXISTS'], is: 1, otherwise: 'the key is gone' },
    { read: ['TYPE'], is: type },
  ];
}

export interface ChangedKey extends KeyAddress {
  /** Undefined for a new key. */
  readonly type: string | undefined;
}

/** Resolves to the last write's reply, if that is a text. Rejects with a Conflict if a check fails. */
export async function change(owner: ChangedKey, checks: readonly Check[], writes: readonly Write[]): Promise<string> {
  if (owner.type === undefined && owner.key.length === 0) throw new Error('the key needs a name');
  const all = [...checksOfKey(owner), ...checks];
  const request: EditRequest = {
    key: encoded(owner.key),
    checks: all.map(({ read: [name, ...args], at = [], is }) => ({
      name,
      args: args.map(encoded),
      at: [...at],
      is: is === null ? null : encoded(is),
      isNumber: typeof is === 'number',
    })),
    writes: writes.map(([name, ...args]) => ({ name, args: args.map(encoded) })),
  };
  const answer = await fetch(`dashboard/edit?db=${encodeURIComponent(owner.db)}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(request),
  });
  const outcome: EditOutcome & { readonly detail?: string } = await answer.json();
  if (!answer.ok) throw new Error(outcome.detail);
  if ('failed' in outcome) throw new Conflict(all[outcome.failed]?.otherwise ?? CHANGED);
  return outcome.reply;
}
