/**
 * Clients whose scripts fail half way, run out of memory or are killed after a write. Each script counts itself in two
 * hashes, under a field of its own. So the hashes show how often each of its two writes has taken effect.
 */
import type { Cluster } from '../support/cluster/cluster.js';
import type { ClusterNode } from '../support/cluster/node.js';
import { ask } from '../support/cluster/retry.js';
import type { Outcome } from '../support/cluster/workload/outcome.js';
import { Session } from '../support/cluster/workload/session.js';
import type { WorkloadOptions } from '../support/cluster/workload/workload.js';
import { Random } from '../support/random.js';
import { sleep, waitFor } from '../support/wait.js';

/** With a threshold of 0, SCRIPT KILL acts at once, and other clients wait instead of getting BUSY. */
export const SCRIPT_LIMITS = { 'script-max-memory': '32mb', 'script-max-stored': '4mb', 'busy-reply-threshold': 0 };

/** Scripts by their ending, as their clients saw it. */
export type ScriptCounts = Record<'done' | 'failed' | 'outOfMemory' | 'killed' | 'refused' | 'unknown', number>;

interface Kind {
  readonly ending: keyof ScriptCounts;
  readonly source: string;
  readonly reply: RegExp;
  /** The counts that it leaves in the two hashes. */
  readonly leaves: string;
}

const FIRST = "redis.call('HINCRBY', KEYS[1], ARGV[1], 1)";
const BOTH = `${FIRST} redis.call('HINCRBY', KEYS[2], ARGV[1], 1)`;
const NOTHING = '0 0';

const DONE: Kind = { ending: 'done', source: `${BOTH} return 'done'`, reply: /^done$/, leaves: '1 1' };
const KILLED: Kind = {
  ending: 'killed',
  source: `${BOTH} while true do end`,
  reply: /^-ERR Script killed/,
  leaves: NOTHING,
};
/** As in Redis, an error keeps the writes before it. */
const KINDS: readonly Kind[] = [
  DONE,
  { ending: 'failed', source: `${FIRST} error('as planned') ${BOTH}`, reply: /^-ERR \S+ as planned/, leaves: '1 0' },
  { ending: 'failed', source: `${FIRST} redis.call('INCR', KEYS[1]) ${BOTH}`, reply: /^-WRONGTYPE/, leaves: '1 0' },
  {
    ending: 'outOfMemory',
    source: `${BOTH} return string.rep('x', 5e8)`,
    reply: /^-.*script-max-memory/,
    leaves: NOTHING,
  },
  {
    ending: 'outOfMemory',
    source: `${BOTH} for i = 1, 64 do redis.call('SETRANGE', KEYS[1] .. i, 1e6, 'x') end`,
    reply: /^-.*script-max-stored/,
    leaves: NOTHING,
  },
  KILLED,
];

/** Such scripts keep all other writes waiting, so there are few of them. */
const CLIENTS = 2;
const PAUSE_MS = 60;
const KILL_PAUSE_MS = 40;
const SWITCH_PROBABILITY = 0.3;

export function noScripts(): ScriptCounts {
  return { done: 0, failed: 0, outOfMemory: 0, killed: 0, refused: 0, unknown: 0 };
}

export function describeScripts({ done, failed, outOfMemory, killed, refused, unknown }: ScriptCounts): string {
  const undone = `${outOfMemory} out of memory, ${killed} killed`;
  return `scripts: ${done} done, ${failed} failed half way, ${undone}, ${refused} refused, ${unknown} of unknown outcome`;
}

interface Sent {
  readonly field: string;
  readonly node: string;
  readonly kind: Kind;
  readonly outcome: Outcome<unknown>;
}

export class FailingScripts {
  readonly #nodes: readonly ClusterNode[];
  readonly #keys: readonly string[];
  readonly #sent: Sent[] = [];
  readonly #clients: Promise<unknown>;
  readonly #killers: Promise<unknown>;
  #isOver = false;
  #mayBeRunning = true;

  /** Starts the clients. `ended` stops SCRIPT KILL if a failure keeps `verify` from being called. */
  constructor(
    { nodes }: Pick<Cluster, 'nodes'>,
    { seed, prefix }: Pick<WorkloadOptions, 'seed' | 'prefix'>,
    ended: AbortSignal,
  ) {
    this.#nodes = nodes;
    this.#keys = [`${prefix}first`, `${prefix}second`];
    this.#clients = Promise.all(Array.from({ length: CLIENTS }, (_, i) => this.#run(i, new Random(seed - 100 - i))));
    this.#killers = Promise.all(nodes.map((node) => this.#kill(node, ended)));
    // `end` and `verify` report any error.
    for (const running of [this.#clients, this.#killers]) running.catch(() => {});
  }

  /** Stops sending scripts. SCRIPT KILL goes on until `verify`. */
  async end(): Promise<void> {
    this.#isOver = true;
    await this.#clients;
  }

  async #run(client: number, random: Random): Promise<void> {
    let session = new Session(random.pick(this.#nodes));
    try {
      for (let turn = 0; !this.#isOver; turn++) {
        await this.#send(session, random.pick(KINDS), `${client}.${turn}`);
        if (random.chance(SWITCH_PROBABILITY)) {
          session.close();
          session = new Session(random.pick(this.#nodes));
        }
        await sleep(random.below(PAUSE_MS));
      }
    } finally {
      session.close();
    }
  }

  /** Resolves to whether the script has ended as planned. */
  async #send(session: Session, kind: Kind, field: string): Promise<boolean> {
    session.expectedErrors = kind.reply;
    const outcome = await session.resp('EVAL', kind.source, 2, ...this.#keys, field);
    if (outcome.kind === 'known' && !kind.reply.test(String(outcome.value)))
      throw new Error(`the script ${kind.source} has replied ${outcome.value}`);
    this.#sent.push({ field, node: session.node.id, kind, outcome });
    return outcome.kind === 'known';
  }

  /** Any node may be the one that runs a script, or that can reach it. */
  async #kill(node: ClusterNode, ended: AbortSignal): Promise<void> {
    const session = new Session(node);
    session.expectedErrors = /^-NOTBUSY/;
    try {
      while (this.#mayBeRunning && !ended.aborted) {
        await session.resp('SCRIPT', 'KILL');
        await sleep(KILL_PAUSE_MS);
      }
    } finally {
      session.close();
    }
  }

  /** Throws on a violation, and adds to the counts. All nodes must be running. */
  async verify(counts: ScriptCounts): Promise<void> {
    // Each kind also runs once without a fault, however short the round was.
    await this.#sendEach([KILLED]);
    await this.#outwaitScripts();
    this.#mayBeRunning = false;
    await this.#killers;
    await this.#sendEach(KINDS.filter((kind) => kind !== KILLED));
    await this.#outwaitScripts();
    for (const node of this.#nodes) await this.#check(node);
    for (const { kind, outcome } of this.#sent) counts[outcome.kind === 'known' ? kind.ending : outcome.kind]++;
  }

  /** A node may still hold a script whose client has given up. A further one queues behind it. */
  async #outwaitScripts(): Promise<void> {
    for (const node of this.#nodes) await ask(node, 'EVAL', "return redis.call('DEL', KEYS[1])", 1, 'no such key');
  }

  async #sendEach(kinds: readonly Kind[]): Promise<void> {
    for (const [i, kind] of kinds.entries()) {
      const session = new Session(this.#nodes[i % this.#nodes.length] as ClusterNode);
      await waitFor(() => this.#send(session, kind, `last.${this.#sent.length}`)).finally(() => session.close());
    }
  }

  async #check(node: ClusterNode): Promise<void> {
    const fields = this.#sent.map(({ field }) => field);
    const hashes = (await Promise.all(this.#keys.map((key) => ask(node, 'HMGET', key, ...fields)))) as unknown[][];
    for (const [i, { field, node: sentTo, kind, outcome }] of this.#sent.entries()) {
      const found = hashes.map((counts) => counts[i] ?? 0).join(' ');
      const allowed = { known: [kind.leaves], refused: [NOTHING], unknown: [kind.leaves, NOTHING] }[outcome.kind];
      if (allowed.includes(found)) continue;
      throw new Error(
        `on node ${node.id}, the writes of script ${field} have taken effect ${found} times, not ${allowed.join(' or ')}. ` +
          `Node ${sentTo} got it, with the outcome ${JSON.stringify(outcome)}: ${kind.source}`,
      );
    }
    const stored = await ask(node, 'EXISTS', `${this.#keys[0]}1`);
    if (stored !== 0) throw new Error(`node ${node.id} has a string of a script that ran out of memory`);
  }
}
