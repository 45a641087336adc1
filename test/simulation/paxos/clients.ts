/** Clients of the registers. Each issues one command at a time to any node, and records its result and timing. */
import { NEVER, type Operation } from '../../support/linearizable/history.js';
import type { Cluster } from '../cluster.js';
import type { PaxosHost } from './host.js';
import type { Command, Reply } from './machine.js';

const CLIENTS = 6;
const PAUSE = 12;
/** Contended all the time. */
const HOT = 'hot';
/** Read again and again, so that it is leased. */
const FLAG = 'flag';
const TOKENS = 'tokens';
/** Rarely used, so that their tombstones go, and that they depend on the transfer to new voters. */
const COLD = Array.from({ length: 24 }, (_, i) => `cold${i}`);
export const KEYS = [HOT, FLAG, TOKENS, ...COLD];

export class PaxosClients {
  readonly history: Operation<Command, Reply>[] = [];
  readonly #cluster: Cluster;
  readonly #hosts: readonly PaxosHost[];
  #words = 0;
  isStopped = false;
  /** Commands without an answer yet. */
  running = 0;

  constructor(cluster: Cluster, hosts: readonly PaxosHost[]) {
    this.#cluster = cluster;
    this.#hosts = hosts;
    for (let client = 0; client < CLIENTS; client++) this.#next(client);
  }

  /** `done` gets whether the command has had a reply. */
  issue(client: number, host: PaxosHost, key: string, input: Command, done: (isAnswered: boolean) => void): void {
    const { timeline } = this.#cluster;
    const calledAt = timeline.now;
    this.running++;
    host.submit(key, input, (failure, output) => {
      const operation = { client, key, input, calledAt };
      if (output !== undefined) this.history.push({ ...operation, returnedAt: timeline.now, output });
      else if (failure === 'unknown' && input.op !== 'get') this.history.push({ ...operation, returnedAt: NEVER });
      this.running--;
      done(failure === undefined);
    });
  }

  #next(client: number, again?: PaxosHost): void {
    const { timeline, random } = this.#cluster;
    timeline.after(0.1 + random.below(again === undefined ? PAUSE : 2), () => {
      if (this.isStopped) return;
      const members = this.#hosts.filter(({ node }) => node !== undefined && node.seat !== 0);
      const key = again === undefined ? random.pick([HOT, HOT, FLAG, TOKENS, random.pick(COLD)]) : FLAG;
      if (members.length === 0) {
        this.#next(client);
        return;
      }
      const host = again ?? random.pick(members);
      const next = (): void => this.#next(client, key === FLAG && random.chance(0.7) ? host : undefined);
      this.issue(client, host, key, this.#draw(key), next);
    });
  }

  #draw(key: string): Command {
    const { random } = this.#cluster;
    if (random.chance(key === FLAG ? 0.9 : 0.3)) return { op: 'get' };
    if (key === TOKENS) return { op: 'count' };
    if (random.chance(0.3)) return { op: 'delete' };
    const word = String(++this.#words);
    return random.chance(0.15) ? { op: 'append', word, lifeMs: random.below(100) } : { op: 'append', word };
  }
}
