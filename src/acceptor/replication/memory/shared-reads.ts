/**
 * Tells the other nodes of a group which keys this node's clients have read (engine/eviction/shared-reads.ts). The leader
 * evicts for all, and any node may be the next leader. The messages bypass the log, and a lost one does no harm.
 *
 *   message   u8 the sender's number of shards | u8 its shard | records (engine/layout/reads.ts)
 */
import { commandId } from '../../../config/commands/table.js';
import { evictsAnywhere, type LiveConfig } from '../../../config/index.js';
import { READ_RECORD, READS_PER_MESSAGE } from '../../../engine/layout/reads.js';
import type { InternalRequests } from '../../internal/internal-requests.js';
import { parseReply } from '../../internal/parse-reply.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { PeerQuestions } from '../peers/peer-questions.js';

const TOPIC = 'reads';
const HEADER = 2;
const HOT = commandId('_hot');
const TAKE = Buffer.from('take');
const COUNT = Buffer.from('count');
/** The records between two reviews. Beyond that the others get a sample, so that more nodes still serve more reads. */
const RECORDS_MAX = 16 * READS_PER_MESSAGE;
/** A message counts as this many further records. */
const MESSAGE_COST = 128;
/** Received messages that may wait for a busy shard. */
const WAITING_MAX = 64;

export interface SharedReadsOptions {
  readonly config: LiveConfig;
  readonly ports: readonly ShardPort[];
  readonly internal: InternalRequests;
  readonly peers: Pick<PeerQuestions, 'ask' | 'answer'>;
  /** Whether this node serves, and has others to tell. */
  readonly hasPeers: () => boolean;
  readonly leads: () => boolean;
}

export class SharedReads {
  readonly #options: SharedReadsOptions;
  #isOn = false;
  #recordsLeft = 0;
  /** The shards whose records are being fetched. */
  readonly #sending = new Set<ShardPort>();
  /** By shard: the received messages that it has yet to count. */
  readonly #waiting: number[];

  constructor(options: SharedReadsOptions) {
    this.#options = options;
    this.#waiting = options.ports.map(() => 0);
    options.peers.answer(TOPIC, (message) => {
      if (this.#isOn) this.#count(message);
      return new Uint8Array(0);
    });
  }

  /** Call periodically. */
  review(): void {
    this.noteRole();
    this.#recordsLeft = this.#isOn ? RECORDS_MAX : 0;
    for (const port of this.#options.ports) if (this.#isOn && port.engine.exports.listedReads() !== 0) this.#send(port);
  }

  /** Call when `hasPeers` or `leads` may have changed. */
  noteRole(): void {
    const { config, ports, hasPeers, leads } = this.#options;
    this.#isOn = hasPeers() && evictsAnywhere(config.current);
    for (const { engine } of ports) engine.exports.setReplica(this.#isOn, !leads());
  }

  /** Call after each turn. */
  sendUrgent(): void {
    if (this.#recordsLeft <= 0) return;
    for (const port of this.#options.ports) if (port.engine.exports.areReadsUrgent() !== 0) this.#send(port);
  }

  #send(port: ShardPort): void {
    if (this.#sending.has(port)) return;
    this.#sending.add(port);
    // The caller may be in a turn, where no shard may be run.
    setImmediate(async () => {
      const { internal, peers, ports } = this.#options;
      const records = parseReply((await internal.call(port.shard, HOT, [TAKE], { direct: true })).payload);
      this.#sending.delete(port);
      if (!Buffer.isBuffer(records)) return;
      const message = new Uint8Array(HEADER + records.length);
      message.set([ports.length, port.shard]);
      message.set(records, HEADER);
      void peers.ask(TOPIC, message);
      this.#recordsLeft -= records.length / READ_RECORD + MESSAGE_COST;
      this.sendUrgent();
    });
  }

  #count(message: Uint8Array): void {
    const { internal, ports } = this.#options;
    const [shards, from] = message;
    const records = message.subarray(HEADER, HEADER + READS_PER_MESSAGE * READ_RECORD);
    const waiting = this.#waiting;
    for (const { shard } of ports) {
      // With another number of shards, any of ours may have the keys.
      if ((shards === ports.length && shard !== from) || waiting[shard] === WAITING_MAX) continue;
      (waiting[shard] as number)++;
      void internal.call(shard, HOT, [COUNT, records], { direct: true }).then(() => (waiting[shard] as number)--);
    }
  }
}
