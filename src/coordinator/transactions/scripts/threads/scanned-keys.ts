/**
 * Lets a split script delete the keys of a SCAN or KEYS without a round trip for each call. As in an atomic script,
 * such a key still exists, so it counts at once. The deletions leave together before the script's next other call.
 */
import type { Command } from '../../../../config/commands/table.js';
import type { SplitCall } from '../task.js';

/** A longer DEL would need a connection of its own. */
const BATCH_KEYS = 1000;
const DOLLAR = 0x24;

const isDeletion = (name: string): boolean => name === 'del' || name === 'unlink';

export class ScannedKeys {
  readonly #send: (call: SplitCall) => void;
  /** The replies of the listings since the script's last other call. They are parsed at the next deletion. */
  #listings: { readonly reply: Buffer; readonly hasCursor: boolean }[] = [];
  /** Their keys that are not deleted yet, and their database. */
  readonly #keys = new Set<string>();
  #database = 0;
  #deletion: (SplitCall & { readonly args: string[] }) | undefined;

  constructor(send: (call: SplitCall) => void) {
    this.#send = send;
  }

  /** Call with the reply of each call that has been sent. */
  noteReply({ name }: Command, { database }: SplitCall, reply: Buffer): void {
    const isListing = name === 'scan' || name === 'keys';
    if (isListing ? database !== this.#database : !isDeletion(name)) this.#forget();
    if (!isListing) return;
    this.#database = database;
    this.#listings.push({ reply, hasCursor: name === 'scan' });
  }

  #forget(): void {
    this.#listings = [];
    this.#keys.clear();
  }

  /** Takes the listed keys out of a deletion, to send them later. Returns its other arguments. */
  defer({ name }: Command, call: SplitCall): readonly string[] {
    if (!isDeletion(name) || call.database !== this.#database) return call.args;
    for (const { reply, hasCursor } of this.#listings.splice(0))
      for (const key of stringsIn(reply).slice(Number(hasCursor))) this.#keys.add(key);
    return call.args.filter((key) => {
      if (!this.#keys.delete(key)) return true;
      if (this.#deletion?.command !== call.command || this.#deletion.args.length === BATCH_KEYS) this.flush();
      this.#deletion ??= { ...call, args: [], isAnswered: true };
      this.#deletion.args.push(key);
      return false;
    });
  }

  flush(): void {
    const deletion = this.#deletion;
    this.#deletion = undefined;
    if (deletion !== undefined) this.#send(deletion);
  }

  /** Call when the script has ended, however it has. */
  end(): void {
    this.#forget();
    this.flush();
  }
}

/** The bulk strings of a reply that has only those and arrays, or is an error. */
function stringsIn(reply: Buffer): string[] {
  const strings: string[] = [];
  for (let at = 0; at < reply.length;) {
    const start = reply.indexOf('\n', at) + 1;
    const length = reply[at] === DOLLAR ? Number(reply.toString('latin1', at + 1, start - 2)) : -1;
    if (length >= 0) strings.push(reply.toString('latin1', start, start + length));
    at = length < 0 ? start : start + length + 2;
  }
  return strings;
}
