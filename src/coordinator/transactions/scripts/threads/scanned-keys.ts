/**
 * Lets a split script delete the keys of a SCAN or KEYS one by one without a round trip for each. As in an atomic script,
 * such a key still exists, so its DEL is answered at once. The deletions leave together before the script's next other call.
 */
import type { Command } from '../../../../config/commands/table.js';
import type { SplitCall } from '../task.js';

/** A longer DEL would need a connection of its own. */
const BATCH_KEYS = 1000;
const DOLLAR = 0x24;

export class ScannedKeys {
  readonly #send: (call: SplitCall) => void;
  /** The reply of the script's last call, if that has listed keys. It is parsed at the first deletion. */
  #listing: { readonly reply: Buffer; readonly hasCursor: boolean; readonly database: number } | undefined;
  #keys: Set<string> | undefined;
  #deletion: (SplitCall & { readonly args: string[] }) | undefined;

  constructor(send: (call: SplitCall) => void) {
    this.#send = send;
  }

  /** Call with the reply of each call that has been sent. */
  noteReply({ name }: Command, { database }: SplitCall, reply: Buffer): void {
    this.#listing = name === 'scan' || name === 'keys' ? { reply, hasCursor: name === 'scan', database } : undefined;
    this.#keys = undefined;
  }

  /** Returns true if the call is a deletion that will be sent later, and whose reply is 1. */
  defer({ name }: Command, call: SplitCall): boolean {
    const listing = this.#listing;
    if ((name !== 'del' && name !== 'unlink') || call.args.length !== 1 || listing?.database !== call.database)
      return false;
    this.#keys ??= new Set(stringsIn(listing.reply).slice(Number(listing.hasCursor)));
    const key = call.args[0] as string;
    if (!this.#keys.delete(key)) return false;
    if (this.#deletion?.command !== call.command || this.#deletion.args.length === BATCH_KEYS) this.flush();
    this.#deletion ??= { ...call, args: [], isAnswered: true };
    this.#deletion.args.push(key);
    return true;
  }

  flush(): void {
    const deletion = this.#deletion;
    this.#deletion = undefined;
    if (deletion !== undefined) this.#send(deletion);
  }

  /** Call when the script has ended, however it has. */
  end(): void {
    this.#listing = undefined;
    this.#keys = undefined;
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
