/**
 * A state machine that has a real shard beside the registers. Each entry also stands for some writes of elements,
 * which the shard gets through its commit ring. Snapshots carry DUMP payloads. Every start or install takes other
 * encoding thresholds, and the contents after an entry must be the same on every node and in every replay.
 */

import { crc32 } from 'node:zlib';
import { commandId } from '../../src/config/commands/table.js';
import { ShardCommits } from '../../src/consensus/apply/shard-commits.js';
import type { Entry } from '../../src/consensus/raft/entry.js';
import { BATCH_LOGGED, PROTOCOL_RESP2 } from '../../src/engine/layout/batch.js';
import { writeBatch } from '../../src/rings/messages/frames.js';
import type { Engine } from '../../src/shards/wasm/engine.js';
import { anyThresholds, dictWrite } from '../support/dict-writes.js';
import { FakeClock } from '../support/fake-clock.js';
import type { RegisterOutput } from '../support/linearizable/models.js';
import { Random } from '../support/random.js';
import { type Arg, bulkBytes, bytesOf, request } from '../support/resp.js';
import { Stack } from '../support/stack.js';
import type { TestClient } from '../support/test-client.js';
import { TREE_TYPES, treeRead, treeWrite } from '../support/tree-writes.js';
import { checkValues, stringsOf } from '../support/values.js';
import { must } from './failure.js';
import { Machine } from './machine.js';

const NAMES = ['a', 'b', 'c'];
const TREE_KEYS = NAMES.flatMap((name) => TREE_TYPES.map((type) => `${type}:${name}`));
const KEYS = [...NAMES.flatMap((name) => [`hash:${name}`, `set:${name}`]), ...TREE_KEYS];
const HEADER = { connection: 0, exchange: 0, flags: BATCH_LOGGED, database: 0, protocol: PROTOCOL_RESP2 };
const STEPS_MAX = 10_000;
/** Per entry. */
const DICT_WRITES = 4;
const TREE_WRITES = 8;

type Words = readonly Arg[];

function timeOf(index: number): number {
  return 1_700_000_000_000 + 10 * index;
}

/** XINFO is not answered synchronously. */
function readOf(key: string): Words {
  return key.startsWith('stream') ? ['DUMP', key] : treeRead(key);
}

class Replica {
  readonly #stack: Stack;
  readonly #client: TestClient;
  readonly #commits: ShardCommits;

  constructor(random: Random) {
    this.#stack = new Stack({
      ...anyThresholds(random),
      debugCompressAll: random.chance(0.5),
      clock: new FakeClock(timeOf(0)),
    });
    this.#client = this.#stack.connect();
    this.#commits = new ShardCommits(0, (this.#stack.shards[0] as Engine).memory, this.#stack.engine, 0);
  }

  /** Runs commands as the log's entry `index`. */
  commit(index: number, commands: readonly Words[]): void {
    const { clock } = this.#stack;
    clock.advance(timeOf(index) - clock.now());
    this.#commits.mark({ index, timeMs: clock.now(), aheadMs: 0, databases: 1 });
    for (const [name, ...words] of commands) {
      const fullName = name === 'XGROUP' ? `${name}|${words.shift()}` : `${name}`;
      const args = words.map(bytesOf);
      const key = words.find((word) => typeof word === 'string' && KEYS.includes(word)) as string;
      const batch = writeBatch(HEADER, commandId(fullName.toLowerCase()), args, this.#hashOf(bytesOf(key)));
      this.#commits.push(batch, 0, batch.length, true);
    }
    this.#commits.publish();
    this.#settle();
    checkValues(this.#stack);
  }

  /** Unlike Stack.settle, synchronous, as the simulation is. */
  #settle(): void {
    for (let steps = 0; this.#stack.step() || this.#stack.isBusy || !this.#commits.isDone; steps++) {
      must(steps < STEPS_MAX, () => 'the engine does not finish');
    }
  }

  #hashOf(key: Uint8Array): bigint {
    const { bytes, exports } = this.#stack.engine;
    const at = exports.takeRoom(key.length) >>> 0;
    bytes.set(key, at);
    const hash = exports.hashOf(at, key.length);
    exports.giveRoom(at);
    return BigInt.asUintN(64, hash);
  }

  read(...words: Words): Buffer {
    this.#client.send(request(...words));
    this.#settle();
    return this.#client.takeBytes();
  }

  /** The elements of all keys, in a form that does not depend on their encoding. */
  contents(): string {
    const dicts = NAMES.flatMap((name) => {
      const hash = `hash:${name}`;
      const members = stringsOf(this.read('SMEMBERS', `set:${name}`)).sort();
      const fields = stringsOf(this.read('HKEYS', hash)).sort();
      if (fields.length === 0) return [members];
      const times = this.read('HPEXPIRETIME', hash, 'FIELDS', fields.length, ...fields);
      return [members, fields, this.read('HMGET', hash, ...fields), times];
    });
    return [...dicts, ...TREE_KEYS.map((key) => crc32(this.read(...readOf(key))))].join('\n');
  }
}

export class EngineMachine extends Machine {
  readonly #random: Random;
  readonly #contents: Map<number, string>;
  /** Created on first use, since many machines are replaced before that. */
  #replica: Replica | undefined;
  #restored: [key: string, payload: string][] = [];

  /** `contents` is shared by all machines: what the first to apply each index had after it. */
  constructor(random: Random, contents: Map<number, string>) {
    super();
    this.#random = random;
    this.#contents = contents;
  }

  #load(): Replica {
    if (this.#replica !== undefined) return this.#replica;
    this.#replica = new Replica(this.#random);
    const restores = this.#restored.map(([key, payload]) => ['RESTORE', key, 0, Buffer.from(payload, 'base64')]);
    this.#replica.commit(this.applied, restores);
    return this.#replica;
  }

  override apply(entry: Entry): RegisterOutput {
    const { index, data } = entry;
    const random = new Random(crc32(data, index));
    const commands = [
      ...Array.from({ length: DICT_WRITES }, () => dictWrite(random, NAMES, 300)),
      ...Array.from({ length: TREE_WRITES }, () => treeWrite(random, NAMES)),
    ];
    const replica = this.#load();
    replica.commit(index, commands);
    const contents = replica.contents();
    must(contents === (this.#contents.get(index) ?? contents), () => `values differ after entry ${index}`);
    this.#contents.set(index, contents);
    return super.apply(entry);
  }

  override save(): Uint8Array {
    const payloads = KEYS.map((key) => [key, bulkBytes(this.#load().read('DUMP', key)).toString('base64')]);
    return Buffer.from(`${this.registers()}\n${JSON.stringify(payloads.filter(([, payload]) => payload !== ''))}`);
  }

  override restore(index: number, data: Uint8Array): void {
    const [registers = '', payloads = '[]'] = Buffer.from(data).toString().split('\n');
    super.restore(index, Buffer.from(registers));
    this.#restored = JSON.parse(payloads);
    this.#replica = undefined;
  }
}
