/** A queue of each kind, and the history of its pushes and pops. */
import { checkQueue, type QueueInput, type QueueOutput, queueInputText } from '../../linearizable/queue.js';
import type { Random } from '../../random.js';
import { waitFor } from '../../wait.js';
import type { ClusterNode } from '../node.js';
import { ask } from '../retry.js';
import { known, mapped, type Outcome } from './outcome.js';
import { QUEUE_KINDS, type QueueKind } from './queue-kinds.js';
import { Recorder } from './recorder.js';
import { Session } from './session.js';

/** Begins every element, and nothing else in a reply. */
const MARK = '@';
/** Under a half, so that queues are often empty and clients wait. */
const PUSH_PROBABILITY = 0.45;
const BLOCK_PROBABILITY = 0.6;

function elementsIn(reply: unknown): string[] {
  if (Array.isArray(reply)) return reply.flatMap(elementsIn);
  return typeof reply === 'string' && reply.startsWith(MARK) ? [reply] : [];
}

export class Queues {
  readonly recorder = new Recorder<QueueInput, QueueOutput>();
  readonly #prefix: string;

  private constructor(prefix: string) {
    this.#prefix = prefix;
  }

  static async create(node: ClusterNode, prefix: string): Promise<Queues> {
    const queues = new Queues(prefix);
    for (const kind of QUEUE_KINDS) if (kind.create !== undefined) await ask(node, ...queues.#words(kind, kind.create));
    return queues;
  }

  /** Pushes or pops. Returns whether the outcome is known. */
  async step(client: number, turn: number, random: Random, session: Session): Promise<boolean> {
    const kind = random.pick(QUEUE_KINDS);
    if (!random.chance(PUSH_PROBABILITY)) {
      const request = random.pick(random.chance(BLOCK_PROBABILITY) ? kind.blockingPops : kind.pops);
      return (await this.#pop(client, session, kind, request)).kind === 'known';
    }
    const element = `${MARK}${client}.${turn}`;
    return this.recorder.record(
      { session, client, key: this.#keyOf(kind), input: { op: 'push', element }, isRead: false },
      async () => mapped(await session.resp(...this.#words(kind, kind.push, element)), () => null),
    );
  }

  /** Drains the queues, and throws on a violation. Returns a line for each history that the search gave up on. */
  async verify(client: number, node: ClusterNode): Promise<string[]> {
    const undecided: string[] = [];
    for (const kind of QUEUE_KINDS) {
      await this.#drain(client, node, kind);
      const key = this.#keyOf(kind);
      const taken =
        kind.taken === undefined ? undefined : elementsIn(await ask(node, ...this.#words(kind, kind.taken)));
      const history = this.recorder.operations.filter((operation) => operation.key === key);
      const { outcome, explanation } = checkQueue(history, { isSorted: kind.isSorted, taken });
      if (outcome === 'violation') {
        throw new Error([explanation, `all of key ${key}:`, ...this.recorder.describe(key, queueInputText)].join('\n'));
      }
      if (outcome === 'undecided') undecided.push(explanation);
    }
    return undecided;
  }

  async #drain(client: number, node: ClusterNode, kind: QueueKind): Promise<void> {
    const session = new Session(node);
    await waitFor(async () => {
      const outcome = await this.#pop(client, session, kind, kind.pops[0]);
      return outcome.kind === 'known' && outcome.value === null;
    }).finally(() => session.close());
  }

  async #pop(client: number, session: Session, kind: QueueKind, request: string): Promise<Outcome<QueueOutput>> {
    let outcome: Outcome<QueueOutput> = known(null);
    await this.recorder.record(
      { session, client, key: this.#keyOf(kind), input: { op: 'pop' }, isRead: false },
      async () => {
        outcome = mapped(await session.resp(...this.#words(kind, request)), (reply) => elementsIn(reply)[0] ?? null);
        return outcome;
      },
      // A timeout says that nothing was taken, not that the queue was empty: the node may be cut off.
      (element) => element !== null || kind.pops.includes(request),
    );
    return outcome;
  }

  #keyOf(kind: QueueKind): string {
    return `${this.#prefix}${kind.name}`;
  }

  #words(kind: QueueKind, request: string, element = ''): string[] {
    return request.replaceAll('KEY', this.#keyOf(kind)).replace('ELEMENT', element).split(' ');
  }
}
