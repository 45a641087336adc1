/** The database in which commands meet a register's value. It holds one key at a time, and refuses all others. */

import { eachKey } from '../../../config/commands/find-keys.js';
import { hasOneKey, readsByPattern } from '../../../config/commands/leaderless.js';
import type { Command } from '../../../config/commands/table.js';
import { replyOf } from '../../../coordinator/transactions/runner/convert/from-resp.js';
import type { Argument, Reply } from '../../../coordinator/transactions/session/contract.js';
import {
  argumentOf,
  countOf,
  hasFailed,
  named,
  privateShard,
  soleOwner,
  textOf,
} from '../../../coordinator/transactions/session/private-shard.js';
import { routeOf } from '../../../coordinator/transactions/session/routes.js';
import { Session } from '../../../coordinator/transactions/session/session.js';
import { CLOCK_AHEAD } from '../../../engine/layout/control.js';
import { CONTROL, PAGE } from '../../../engine/layout/memory.js';
import { copyBytes } from '../../../shards/wasm/copy.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { Value } from '../../paxos/ports.js';
import { LENGTH_MAX, USAGE_MAX } from './limits.js';
import { bodyAt, expiryText, isDumped, isKnown, newValue } from './value.js';

const [GET, SET, DEL, STRLEN] = [named('get'), named('set'), named('del'), named('strlen')];
const [DUMP, RESTORE, PEXPIRETIME] = [named('dump'), named('restore'), named('pexpiretime')];
const USAGE = named('memory|usage');
const SCANS = new Set(['hscan', 'sscan', 'zscan'].map(named));
const HARMLESS = new Set(['ping', 'echo'].map(named));
const BETWEEN_DATABASES = new Set(['move', 'copy'].map(named));

const MEMORY_BYTES = 16 * 1024 ** 2;
/** RESTORE takes this for a checksum that was left out. */
const NO_CHECKSUM = new Uint8Array(8);
const OTHER_KEY = '-ERR in the leaderless database a command or script can use only its one key\r\n';
const LAST_PAGE = '*2\r\n$1\r\n0\r\n';

export class Scratch extends Session {
  /** Set by each call of a `denyoom` command. */
  hasAdded = false;
  readonly #engine: Engine;
  #key = '';
  /** The arguments of a command on just the key. */
  #onKey: readonly string[] = [];

  constructor(module: WebAssembly.Module, onStep: () => void) {
    const engine = privateShard(module, MEMORY_BYTES / PAGE, MEMORY_BYTES);
    super([engine], soleOwner(onStep));
    this.#engine = engine;
  }

  /** Returns false if the value can't be read. `close` must follow in any case. */
  open(key: string, value: Value, nowMs: number): boolean {
    this.#key = key;
    this.#onKey = [key];
    this.begin({ connection: 0, flags: 0, database: 0, protocol: 2, nowMs });
    this.allowsOom = true;
    this.setAhead(0);
    if (value === undefined) return true;
    if (!isKnown(value)) return false;
    const expiry = expiryText(value);
    if (isDumped(value)) {
      const payload = argumentOf(Buffer.concat([value.subarray(bodyAt(value)), NO_CHECKSUM]));
      return !hasFailed(super.call(RESTORE, [key, expiry || 0, payload, 'ABSTTL'], 0));
    }
    const text = argumentOf(value, bodyAt(value));
    return !hasFailed(super.call(SET, expiry === '' ? [key, text] : [key, text, 'PXAT', expiry], 0));
  }

  /** By how much the clock is ahead of the wall clock, by which clients give absolute times. Values keep the clock's. */
  setAhead(ms: number): void {
    this.#engine.view.setFloat64(CONTROL + CLOCK_AHEAD, ms, true);
  }

  override call(command: Command, args: readonly Argument[], first: number): Reply {
    if (!this.#staysWithKey(command, args, first)) return replyOf(OTHER_KEY);
    this.hasAdded ||= routeOf(command).grows;
    const reply = super.call(command, args, first);
    if (!SCANS.has(command) || hasFailed(reply) || textOf(reply).startsWith(LAST_PAGE)) return reply;
    // A cursor depends on the hash key, and would mean something else to another node.
    return super.call(command, [...args, 'COUNT', 2 ** 31 - 1], first);
  }

  #staysWithKey(command: Command, args: readonly Argument[], first: number): boolean {
    const [spec] = command.keys;
    if (spec === undefined) return HARMLESS.has(command);
    if (BETWEEN_DATABASES.has(command)) return false;
    if (hasOneKey(command) && command.spec.keyPatterns !== true) return String(args[spec.first]) === this.#key;
    const words = args.slice(first).map(String);
    if (readsByPattern(command, words)) return false;
    return [...eachKey(command, words)].every(({ key }) => key === this.#key);
  }

  /** The value's size as a share of its limit; 0 if it is certainly below that. */
  get fullness(): number {
    if (this.#engine.exports.usedBytes() < USAGE_MAX / 2) return 0;
    const length = super.call(STRLEN, this.#onKey, 0);
    return hasFailed(length) ? countOf(super.call(USAGE, this.#onKey, 0)) / USAGE_MAX : countOf(length) / LENGTH_MAX;
  }

  read(): Value {
    const { exports } = this.#engine;
    if (exports.keysIn(0) === 0) return undefined;
    this.protocol = 2;
    this.setAhead(0);
    const expiry = exports.volatileKeysIn(0) === 0 ? '' : textOf(super.call(PEXPIRETIME, this.#onKey, 0)).slice(1, -2);
    let reply = super.call(GET, this.#onKey, 0);
    const dumped = hasFailed(reply);
    if (dumped) reply = super.call(DUMP, this.#onKey, 0);
    if (hasFailed(reply)) throw new RangeError(textOf(reply));
    const whole = countOf(reply);
    if (whole < 0) return undefined;
    const length = dumped ? whole - NO_CHECKSUM.length : whole;
    const value = newValue(dumped, expiry, length);
    copyBytes(value, value.length - length, reply.bytes, reply.end - 2 - whole, length);
    return value;
  }

  /** Empties the database. */
  close(): void {
    const { exports } = this.#engine;
    if (exports.keysIn(0) !== 0) super.call(DEL, this.#onKey, 0);
    this.end();
    while (exports.housekeep() !== 0);
  }
}
