/** Connects the move protocol (protocol/mover.ts, protocol/importer.ts) to this node's log, data and links. */

import { setTimeout as after } from 'node:timers/promises';
import type { Environment } from '../../acceptor/environment.js';
import type { PeerQuestions } from '../../acceptor/replication/peers/peer-questions.js';
import { within } from '../../base/system/within.js';
import { BIN_ABSENT } from '../../engine/layout/bins.js';
import type { Gossip } from './gossip.js';
import type { Link } from './links/link.js';
import type { Links } from './links/links.js';
import { CANCELLED } from './protocol/changes.js';
import { Importer, isAbandoned } from './protocol/importer.js';
import type { GroupId } from './protocol/map.js';
import { Mover } from './protocol/mover.js';
import { checkMap } from './protocol/parse.js';
import { Pipeline } from './protocol/pipeline.js';
import type { Target } from './protocol/ports.js';
import type { MoveReport } from './protocol/report.js';
import { binStates, type GroupState } from './protocol/state.js';
import type { GroupReplica, ReplicaParts } from './replica.js';

const SETTLED = 'move-settled';
/** The longest wait for the requests that were in flight when the bins closed. Later ones get TRYAGAIN. */
const SETTLE_MS = 1000;
/** An import is given up when its source has been silent for this long. */
const SILENT_SOURCE_MS = 30_000;
/** A group with fewer requests a second counts as quiet. */
const QUIET_REQUESTS = 100;

/** The refusals of a target that has met the hand-over of a stopping node. */
const TARGET_IS_BUSY = /(is already receiving bins|this node stops)$/;

export class Moves {
  readonly mover: Mover;
  readonly importer: Importer;
  /** Resolves when the client requests that this node has routed to its group so far are answered. */
  settleRequests: () => Promise<void> = () => Promise.resolve();
  /** Runs a change while no split transaction or script has a slot locked. */
  withoutLocks: (change: () => Promise<void>, limitMs: number) => Promise<void> = (change) => change();
  /** Gives a target what it needs besides keys. */
  prepareTarget: (group: string) => Promise<void> = () => Promise.resolve();
  readonly #parts: Environment & ReplicaParts;
  readonly #replica: GroupReplica;
  readonly #gossip: Gossip;
  /** Bins that this group has given away or refused may still have keys. */
  #hasGarbage = true;
  #isPurging = false;
  #isRefusing = false;
  /** The chunks that each connection has sent ahead, for its latest import. */
  readonly #ahead = new WeakMap<object, { readonly token: number; readonly pipeline: Pipeline }>();

  constructor(parts: Environment & ReplicaParts, replica: GroupReplica, links: Links, gossip: Gossip) {
    const { data, elapsed, now, toWallClock, config } = parts;
    this.#parts = parts;
    this.#replica = replica;
    this.#gossip = gossip;
    this.mover = new Mover({
      log: replica,
      clock: { elapsed, wall: () => Math.round(toWallClock(now())), sleep: (ms) => after(ms) },
      target: (group) => remoteTarget(parts, links, group, () => this.prepareTarget(group)),
      export: (bins, hottestFirst) => data.export(bins, hottestFirst),
      settle: (move) => this.#settleAll(move),
      withoutLocks: (close, limitMs) => this.withoutLocks(close, limitMs),
      rate: () => config.current.moveRate,
      isQuiet: (group) => this.#isQuiet(group),
      onEnd: (report) => this.#logEnd(report),
    });
    this.importer = new Importer({
      log: replica,
      load: (token, chunk) => data.load(token, chunk),
      purge: (bins, token) => data.purge(bins, token),
    });
    replica.onChange(() => {
      this.#hasGarbage = true;
    });
  }

  answerPeers(peers: PeerQuestions): void {
    peers.answer(SETTLED, async (question) => {
      // A node that is loading has routed no requests.
      if (this.#parts.gate.isLoading) return new Uint8Array(0);
      // The barrier brings this node up to the entry that closed the bins.
      const isClosed = this.#replica.state?.outgoing?.phase === 'closing' && this.#isMove(question);
      if (!isClosed)
        await this.#parts
          .replication()
          ?.confirmed()
          .catch(() => {});
      await this.settleRequests();
      return new Uint8Array(0);
    });
  }

  /** Resolves once the chunk is on its way to the log. The connection's next empty chunk waits for it, or reports its failure. */
  async loadAhead(client: object, token: number, chunk: Uint8Array): Promise<void> {
    const { data, elapsed } = this.#parts;
    const known = this.#ahead.get(client);
    const pipeline = known?.token === token ? known.pipeline : new Pipeline(elapsed);
    this.#ahead.set(client, { token, pipeline });
    if (chunk.length === 0 || !data.hasRoomFor(pipeline.bytes + chunk.length)) await pipeline.settle();
    if (chunk.length === 0) await data.load(token, chunk);
    else await pipeline.add(chunk.length, () => data.load(token, chunk));
  }

  #isQuiet(group: GroupId): boolean {
    const bins = this.#gossip.heardOf(group).report?.bins;
    return bins !== undefined && bins.reduce((sum, { requests }) => sum + requests, 0) < QUIET_REQUESTS;
  }

  #isMove(question: Uint8Array): boolean {
    return Buffer.from(question).toString() === String(this.#replica.state?.outgoing?.number);
  }

  async #settleAll(move: number): Promise<void> {
    const peers = this.#parts.replication()?.peers.ask(SETTLED, Buffer.from(String(move)));
    await within(SETTLE_MS, Promise.all([peers, this.settleRequests()]));
  }

  /** Called periodically on the leader. */
  review(state: GroupState): void {
    this.mover.review();
    if (this.#hasGarbage && !this.#isPurging) void this.#purge(state);
    const { incoming } = state;
    if (incoming === undefined || this.#isRefusing) return;
    const { report, at } = this.#gossip.heardOf(incoming.from);
    const isSilent = this.#parts.elapsed() - at > SILENT_SOURCE_MS;
    if (!isSilent && (report === undefined || !isAbandoned(incoming, report))) return;
    this.#isRefusing = true;
    void Promise.allSettled([this.importer.decide(incoming, false)]).then(() => {
      this.#isRefusing = false;
    });
  }

  async #purge(state: GroupState): Promise<void> {
    this.#hasGarbage = false;
    this.#isPurging = true;
    const absent = [...binStates(state).entries()].flatMap(([bin, one]) => (one === BIN_ABSENT ? [bin] : []));
    try {
      await this.#parts.data.purge(absent, 0);
    } catch {
      this.#hasGarbage = true;
    } finally {
      this.#isPurging = false;
    }
  }

  #logEnd({ number, to, bins, phase, error, sentKeys, startMs, endMs, heldMs }: MoveReport): void {
    const { log } = this.#parts;
    const fields = { move: number, to, bins: bins.length, ms: endMs - startMs };
    if (phase === 'done') log.notice('bins were moved', { ...fields, keys: sentKeys, heldMs: Math.round(heldMs) });
    else if (error === CANCELLED || TARGET_IS_BUSY.test(error))
      log.notice('a move of bins was given up', { ...fields, reason: error });
    else
      log.warning('a move of bins has failed', {
        ...fields,
        error,
        action: 'if this repeats, look for a group that is down or full: ringshard cluster status',
      });
  }
}

/** The time that a target gets to begin an import. It may first have to delete the keys of an earlier attempt. */
const BEGIN_MS = 60_000;

/** The target of a move, reached over a link. handlers/partition/moves.ts answers on the other side. */
function remoteTarget({ now }: Environment, links: Links, group: GroupId, prepare: () => Promise<void>): Target {
  // All chunks take one connection. On a second, they could overtake each other, or a failure could go unreported.
  let link: Link;
  return {
    begin: async ({ from, number, epoch, bins }) => {
      const words = ['GROUP', 'IMPORT', from, number, epoch, ...bins];
      const [reply, used] = await links.converse(group, words, {
        purpose: 'move',
        timeoutMs: BEGIN_MS,
        isPatient: true,
      });
      link = used;
      await prepare();
      return Number(reply);
    },
    load: async (token, chunk) => void (await link.call(['GROUP', 'LOAD', token, chunk, 'AHEAD'])),
    decide: async ({ from, number }, accepts) => {
      const words = accepts ? ['ACCEPT', from, number, Math.ceil(now())] : ['REFUSE', from, number];
      // A refusal must not queue behind the chunk that has failed. The limit is short, because clients wait meanwhile.
      const options = { purpose: accepts ? 'move' : 'refuse', timeoutMs: links.times.answerMs };
      return checkMap(JSON.parse(String(await links.callGroup(group, ['GROUP', ...words], options))));
    },
  };
}
