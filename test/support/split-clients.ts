/** Clients that send split transactions and scripts over a few keys, among plain writers, for serializable.ts. */
import type { ClusterNode } from './cluster/node.js';
import { ask } from './cluster/retry.js';
import { Random } from './random.js';
import { plain, type RawClient, request, type Word } from './raw-client.js';
import { type Access, checkSerializable, tokenOf, type Unit } from './serializable.js';
import { sleep } from './wait.js';

const STEP = (key: string, token: string) =>
  `if ${token} == '' then out[i] = redis.call('STRLEN', ${key}) else out[i] = redis.call('APPEND', ${key}, ${token}) end`;
const DECLARED = `local out = {} for i = 1, #KEYS do ${STEP('KEYS[i]', 'ARGV[i]')} end return out`;
/** Its source does not show that it keeps to its declared keys. */
const ITERATING = `local out = {} for i, key in ipairs(KEYS) do ${STEP('key', 'ARGV[i]')} end return out`;
const UNDECLARED = `local out = {} for i = 1, #ARGV / 2 do ${STEP('ARGV[2 * i - 1]', 'ARGV[2 * i]')} end return out`;

const commandOf = ({ key, token }: Access): Word[] => (token ? ['APPEND', key, token] : ['STRLEN', key]);
const declared = (script: string, accesses: readonly Access[], command = 'EVAL'): Word[] => [
  ...[command, script, accesses.length],
  ...[...accesses.map(({ key }) => key), ...accesses.map(({ token = '' }) => token)],
];
const undeclared = (accesses: readonly Access[], keys: readonly string[] = []): Word[] => [
  ...['EVAL', UNDECLARED, keys.length, ...keys],
  ...accesses.flatMap(({ key, token = '' }) => [key, token]),
];
const transaction = (commands: Word[][]): Word[][] => [['MULTI'], ...commands, ['EXEC']];

/** Each makes requests whose last reply, flattened, has the length for each access. */
const FORMS = {
  transaction: (accesses) => transaction(accesses.map(commandOf)),
  declared: (accesses) => [declared(DECLARED, accesses, accesses.some(({ token }) => token) ? 'EVAL' : 'EVAL_RO')],
  iterating: (accesses) => [declared(ITERATING, accesses)],
  undeclared: (accesses) => [undeclared(accesses)],
  'partly declared': (accesses) => [undeclared(accesses, [accesses[0]?.key ?? ''])],
  nested: ([first, ...rest]) => transaction([declared(DECLARED, [first as Access]), undeclared(rest)]),
  'script first': (accesses) =>
    transaction([declared(DECLARED, accesses.slice(0, -1)), commandOf(accesses.at(-1) as Access)]),
  scanning: (accesses) => [
    ['EVAL', `redis.call('SCAN', 0, 'COUNT', 1) ${UNDECLARED}`, ...undeclared(accesses).slice(2)],
  ],
  // Its accesses are reads, and then writes.
  watched: (accesses) => [
    ['WATCH', ...accesses.map(({ key }) => key)],
    ...accesses.filter(({ token }) => !token).map(commandOf),
    ...transaction(accesses.filter(({ token }) => token).map(commandOf)),
  ],
  // Its accesses are reads.
  mget: (accesses) => [['MGET', ...accesses.map(({ key }) => key)]],
  // A canary: nothing keeps these commands together.
  pipeline: (accesses) => accesses.map(commandOf),
} satisfies Record<string, (accesses: readonly Access[]) => Word[][]>;

type Form = keyof typeof FORMS;

/** These are isolated also through faults, and at a follower. */
export const ISOLATED: readonly Form[] = [
  'transaction',
  'declared',
  'iterating',
  'undeclared',
  'partly declared',
  'nested',
  'script first',
];

function lengthsIn(form: Form, replies: readonly unknown[]): unknown[] {
  const last = replies.at(-1);
  if (form === 'pipeline') return [...replies];
  if (form === 'mget' && Array.isArray(last)) return last.map((value) => value?.length ?? 0);
  return form === 'watched' && Array.isArray(last)
    ? [...replies.filter((reply) => typeof reply === 'number'), ...last]
    : [last].flat(3);
}

const REFUSALS = /^-(?:EXECABORT|CLUSTERDOWN|TRYAGAIN|LOADING|MISCONF|OOM) /;

export interface SplitOptions {
  readonly seed: number;
  readonly prefix: string;
  readonly clients: number;
  readonly keys: number;
  readonly pauseMs?: number;
  readonly forms?: readonly Form[];
}

export class SplitClients {
  readonly keys: readonly string[];
  readonly history: Unit[] = [];
  /** Their texts, and `closed` for a lost connection. */
  readonly errors = new Map<string, number>();
  readonly #options: SplitOptions;
  readonly #ended: Promise<unknown>;
  #tokens = 0;
  #isEnding = false;

  /** Each connection goes to one of the nodes that `nodes` returns at that time. A client leaves a node that it omits. */
  constructor(nodes: () => readonly ClusterNode[], options: SplitOptions) {
    this.#options = options;
    this.keys = Array.from({ length: options.keys }, (_, i) => `${options.prefix}split:${i}`);
    const run = (i: number) => this.#run(nodes, `client ${i}`, new Random(1000 * options.seed + i));
    this.#ended = Promise.all(Array.from({ length: options.clients }, (_, i) => run(i)));
  }

  get done(): number {
    return this.history.filter(({ outcome }) => outcome === 'done').length;
  }

  /** The nodes that a client is connected to. */
  readonly connected = new Map<string, ClusterNode>();

  async #run(nodes: () => readonly ClusterNode[], name: string, random: Random): Promise<void> {
    while (!this.#isEnding) {
      const node = random.pick(nodes());
      this.connected.set(name, node);
      const client = await node.open().catch(() => undefined);
      for (let left = 50; client?.isClosed === false && left > 0 && nodes().includes(node) && !this.#isEnding; left--) {
        await this.#send(client, `${name} at ${node.id}`, random);
        if (this.#options.pauseMs !== undefined) await sleep(random.below(this.#options.pauseMs));
      }
      client?.close();
      this.connected.delete(name);
      if (client === undefined) await sleep(20);
    }
  }

  /** A unit within one slot always writes, because a follower may answer its reads amid another unit. */
  #draw(random: Random): [form: Form, accesses: Access[]] {
    const access = (key: string, writes: boolean): Access => ({
      key,
      token: writes ? tokenOf(this.#tokens++) : undefined,
    });
    const form = random.pick(this.#options.forms ?? ISOLATED);
    const first = random.pick(this.keys);
    if (random.chance(0.25)) return ['pipeline', [access(first, true)]];
    if (form !== 'mget' && random.chance(0.1)) return [form, [access(first, false), access(first, true)]];
    const keys = [first, random.pick(this.keys.filter((key) => key !== first))];
    for (let more = random.chance(0.1) ? 6 : random.below(3); more > 0; more--) keys.push(random.pick(this.keys));
    const share = random.pick([0, 0.5, 0.5, 1]);
    const accesses = keys.map((key) => access(key, form !== 'mget' && random.chance(share)));
    return [form, form === 'watched' ? accesses.toSorted((a, b) => Number(!b.token) - Number(!a.token)) : accesses];
  }

  async #send(client: RawClient, name: string, random: Random): Promise<void> {
    const [form, accesses] = this.#draw(random);
    const unit: Unit = { name: `${form} of ${name}`, accesses, outcome: 'unknown' };
    const requests = FORMS[form](accesses);
    this.history.push(unit);
    client.send(Buffer.concat(requests.map((words) => request(...words))));
    const replies = await client.replies(requests.length).catch((error: Error) => {
      if (!client.isClosed) throw new Error(`no reply to ${unit.name}: ${error.message}`);
    });
    const lengths = replies === undefined ? ['closed'] : lengthsIn(form, replies.map(plain));
    if (form === 'watched' && lengths[0] === null) {
      unit.outcome = 'refused';
      return;
    }
    const error = lengths.find((length) => typeof length !== 'number');
    if (error === undefined) {
      unit.outcome = 'done';
      for (const [i, access] of accesses.entries()) access.length = lengths[i] as number;
      return;
    }
    this.errors.set(String(error), (this.errors.get(String(error)) ?? 0) + 1);
    if (lengths.length === 1 && REFUSALS.test(String(error))) unit.outcome = 'refused';
    await sleep(20);
  }

  /** Waits for the replies to all that has been sent. */
  async end(): Promise<void> {
    this.#isEnding = true;
    await this.#ended;
  }

  /** For a healed cluster. Throws unless the history is serializable. */
  async verify(node: ClusterNode): Promise<void> {
    const odd = [...this.errors.keys()].find((text) => !REFUSALS.test(text) && !/^(-UNKNOWNOUTCOME|closed)/.test(text));
    if (odd !== undefined) throw new Error(`a split transaction or script has got ${odd}`);
    const values = (await ask(node, 'MGET', ...this.keys)) as (string | null)[];
    checkSerializable(this.history, new Map(this.keys.map((key, i) => [key, values[i] ?? ''])));
  }
}
