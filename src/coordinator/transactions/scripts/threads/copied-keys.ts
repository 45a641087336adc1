/**
 * Runs a split script's calls on copies of its small declared keys, which stay true because it has their locks. A read then
 * needs no round trip. A write must still go to its group, but its reply is known.
 */
import { sumOf } from '../../../../base/sum.js';
import { HASH_EXPIRY } from '../../../../config/commands/specs/hash-expiry.js';
import type { Command } from '../../../../config/commands/table.js';
import { PAGE } from '../../../../engine/layout/memory.js';
import { RDB_HASH_EXPIRING, RDB_HASH_LISTPACK_EXPIRING } from '../../../../engine/layout/rdb.js';
import type { ScriptRun } from '../../runner/run.js';
import type { Reply } from '../../session/contract.js';
import { hasFailed, named, privateShard, soleOwner } from '../../session/private-shard.js';
import { Session } from '../../session/session.js';
import { nameOf } from '../needs.js';
import type { Dumps, SplitCall } from '../task.js';

/** Copies cost about as much as this many calls. A script gets them if they would have answered more in its last run. */
const BREAK_EVEN_CALLS = 6;
const KEYS_MAX = 16;
const SCRIPTS_MAX = 1000;
/** A script goes on without copies once its calls have had this many bytes. */
const CALL_BYTES_MAX = 64 * 1024;
const MEMORY_BYTES = 64 * 1024 ** 2;

/** Their fields expire in spite of a lock. */
const EXPIRING_HASHES = [RDB_HASH_EXPIRING, RDB_HASH_LISTPACK_EXPIRING];
const COLLECTIONS: readonly Command['group'][] = ['hash', 'list', 'set', 'sorted-set'];

/** Whether it has one key, and its reply and effect depend on nothing but that key's value. */
function isPure({ name, group, keys, flags, spec }: Command, args: readonly string[]): boolean {
  if (name === 'exists') return args.length === 1;
  const [key] = keys;
  if (!COLLECTIONS.includes(group) || keys.length !== 1 || key?.last !== 0 || key.counted || flags.has('blocking'))
    return false;
  return !spec.tips?.some((tip) => tip.startsWith('nondeterministic')) && !HASH_EXPIRY.some((one) => one.name === name);
}

export class CopiedKeys {
  readonly #module: WebAssembly.Module;
  readonly #fetch: (keys: readonly string[]) => Dumps;
  /** The scripts that gain from copies. */
  readonly #gaining = new Set<string>();
  #session: Session | undefined;
  #run!: ScriptRun;
  /**
   * - counting: this run has no copies, and only counts the calls that they would answer.
   * - due: the first call that could use a copy fetches them all.
   */
  #state: 'counting' | 'due' | 'copied' = 'counting';
  /** The keys whose copies are true, or would be. */
  #keys = new Set<string>();
  #calls = 0;
  #bytes = 0;

  constructor(module: WebAssembly.Module, fetch: (keys: readonly string[]) => Dumps) {
    this.#module = module;
    this.#fetch = fetch;
  }

  begin(run: ScriptRun): void {
    this.#run = run;
    this.#state = this.#gaining.has(nameOf(run)) ? 'due' : 'counting';
    this.#keys = new Set(run.keys.length <= KEYS_MAX ? run.keys : []);
    this.#calls = 0;
    this.#bytes = 0;
  }

  /** Takes each call of the script. Returns its reply, or undefined if only its group can tell. */
  run(command: Command, { args, database, protocol }: SplitCall): Reply | undefined {
    this.#bytes += sumOf(args, ({ length }) => length + 1);
    const isCopyable = isPure(command, args) && database === this.#run.database && this.#bytes <= CALL_BYTES_MAX;
    if (!isCopyable && command.flags.has('write')) this.drop();
    const key = args[0] as string;
    if (isCopyable && this.#state === 'due' && this.#keys.has(key)) this.#copy();
    if (!isCopyable || !this.#keys.has(key)) return undefined;
    this.#calls++;
    if (this.#state !== 'copied') return undefined;
    const session = this.#session as Session;
    session.protocol = protocol;
    const reply = session.call(command, args, 0);
    if (!hasFailed(reply)) return reply;
    this.drop();
    return undefined;
  }

  /** Call when a copy may differ from its key. */
  drop(): void {
    this.#keys.clear();
  }

  #copy(): void {
    const dumps = this.#fetch([...this.#keys]);
    const session =
      this.#session ??
      new Session(
        [privateShard(this.#module, MEMORY_BYTES / PAGE, MEMORY_BYTES)],
        soleOwner(() => {}),
      );
    this.#session = session;
    this.#state = 'copied';
    session.begin({ connection: 0, flags: 0, database: 0, protocol: 2, nowMs: 0 });
    for (const key of this.#keys) {
      const dump = dumps.get(key);
      if (dump === null) continue;
      const isFit = dump !== undefined && !EXPIRING_HASHES.includes(dump[0] as number);
      if (!isFit || hasFailed(session.call(named('restore'), [key, 0, [dump]], 0))) this.#keys.delete(key);
    }
  }

  end(): void {
    const name = nameOf(this.#run);
    if (this.#gaining.size === SCRIPTS_MAX) this.#gaining.clear();
    if (this.#calls > BREAK_EVEN_CALLS) this.#gaining.add(name);
    else this.#gaining.delete(name);
    if (this.#state !== 'copied') return;
    const session = this.#session as Session;
    for (const key of this.#run.keys) session.call(named('del'), [key], 0);
    session.end();
    // A deleted collection may be freed only here.
    for (const { exports } of session.engines) while (exports.housekeep() !== 0);
  }
}
