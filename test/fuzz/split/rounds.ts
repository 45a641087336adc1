/** Draws and plays *rounds*, in which several clients use a few keys at once. They are short enough for orders.ts. */
import type { Random } from '../../support/random.js';
import { plain, type RawClient, request } from '../../support/raw-client.js';
import { sleep } from '../../support/wait.js';
import type { Call, Request } from './orders.js';
import { BLOCKING, CALL_ALL, type Kind, ON_SEVERAL_KEYS, SLOTS, type Words } from './requests.js';

/** A client sends each pipeline once it has the replies to the one before, and has paused for the numbers' milliseconds. */
type Part = (readonly Request[] | number)[];

export interface Round {
  readonly keys: readonly string[];
  readonly setUp: readonly Request[];
  readonly parts: readonly Part[];
}

export const CLIENTS = 7;

/** As in ON_SEVERAL_KEYS, and `!` is a value that no other request has. The first adds data, and the last shows all. */
const ON_ONE_KEY: Record<Kind, readonly string[]> = {
  string: ['SET @string !', 'APPEND @string !', 'SET @string ! GET', 'GET @string'],
  count: ['INCRBY @count 1#', 'GET @count'],
  list: ['RPUSH @list ! !', 'LPUSH @list !', 'LPOP @list', 'LRANGE @list 0 -1'],
  hash: ['HINCRBY @hash field 1#', 'HGETALL @hash'],
  set: ['SADD @set # #', 'SREM @set #', 'SMEMBERS @set'],
  zset: ['ZADD @zset # # # !', 'ZINCRBY @zset 1 #', 'ZPOPMIN @zset', 'ZRANGE @zset 0 -1 WITHSCORES'],
  geo: ['GEOADD @geo # # # # # #', 'ZREM @geo #', 'ZRANGE @geo 0 -1 WITHSCORES'],
  hll: ['PFADD @hll !', 'PFCOUNT @hll'],
  stream: ['XADD @stream 1-* field !', 'XREADGROUP GROUP g c NOACK STREAMS @stream >', 'XRANGE @stream - +'],
  json: ['JSON.SET @json $ !', 'JSON.NUMINCRBY @json $ 1000', 'JSON.GET @json'],
};
const BATCHES = `MSET @string ! @string ! @string !, MGET @string @string @string, DEL @string @string,
  UNLINK @string @string, EXISTS @string @string @string`.split(/,\s+/);
/** The commands of a series, for each of its keys. */
const SERIES = ['SET @ !', 'SET @ ! EX 100000', 'APPEND @ !', 'APPEND @ !, EXPIRE @ 100000', 'DEL @', 'GET @'];

const withTimeout = (template: string): string => template.replace(/ 0( |$)/, ' 0.02$1');

/** split.test.ts checks that those of requests.ts and the first five lack no command. */
export const SUBJECTS = [
  ...BATCHES,
  'JSON.MSET @json $ ! @json $ !',
  ...ON_SEVERAL_KEYS,
  ...BLOCKING.map(withTimeout),
  'XREAD BLOCK 20 STREAMS @stream @stream 1-0 1-0',
  'XREADGROUP GROUP g c BLOCK 20 NOACK STREAMS @stream @stream > >',
];
/** Each takes one element. */
const POPS = BLOCKING.filter((template) => !template.endsWith('-1')).map((template) =>
  template.replace(' COUNT 2', ''),
);

const kindsIn = (template: string) => [...new Set(template.match(/(?<=@)\w+/g))] as Kind[];
const kindOf = (key: string) => key.split(':')[0] as Kind;
const transaction = (commands: readonly Words[]): Request => [['MULTI'], ...commands, ['EXEC']];

export class Rounds {
  readonly #random: Random;
  /** The hash tags of the present round. */
  #tags: number[] = [];
  #values = 100;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Clients send one command on several keys, alone and within units, among others that use those keys. */
  around(subject: string): Round {
    const random = this.#random;
    const kinds = kindsIn(subject);
    const keys = this.#begin(kinds, 3);
    const others = SUBJECTS.filter((template) => kindsIn(template).every((kind) => kinds.includes(kind)));
    const single = () => this.#filled(random.pick(ON_ONE_KEY[random.pick(kinds)]));
    const unit = (): Words[] => this.#shuffled([this.#filled(subject), single(), single()]).slice(random.below(2));
    const draws: (() => Request)[] = [
      () => [this.#filled(subject)],
      () => [this.#filled(random.pick(others))],
      () => [single()],
      () => [single()],
      () => transaction(keys.map((key) => this.#filled(ON_ONE_KEY[kindOf(key)].at(-1) as string, [key]))),
      () => transaction(unit()),
      () => [['EVAL', CALL_ALL('pcall'), 0, ...unit().flatMap((words) => [words.length, ...words])]],
    ];
    const some = () => this.#some(1, 2, () => random.pick(draws)());
    const fills = keys.filter(() => random.chance(0.7)).map((key) => this.#fill(key));
    const groups = keys
      .filter((key) => kindOf(key) === 'stream')
      .map((key) => this.#filled('XGROUP CREATE @ g 0 MKSTREAM', [key]));
    return {
      keys,
      setUp: [...fills, ...groups].map((words) => [words]),
      parts: [
        ...this.#some(2, 2, () => [[[this.#filled(subject)]], some()]),
        ...this.#some(2, 2, () => [random.below(3), some(), some()]),
      ],
    };
  }

  /** Clients send batches and series without waiting, mixed with commands on single keys. */
  pipelines(): Round {
    const random = this.#random;
    const keys = this.#begin(['string'], 6);
    const series = (): Request => {
      const templates = random.pick(SERIES).split(', ');
      const some = this.#shuffled(keys).slice(random.below(2));
      return transaction(some.flatMap((key) => templates.map((template) => this.#filled(template, [key]))));
    };
    const draw = (): Request => {
      if (random.chance(0.2)) return series();
      return [this.#filled(random.pick(random.chance(0.6) ? BATCHES : ON_ONE_KEY.string))];
    };
    const lengths = random.pick([[40], [20, 4], [10, 10], [6, 6, 6], [4, 4, 4, 4]]);
    return { keys, setUp: [], parts: lengths.map((length) => [this.#some(length, length, draw)]) };
  }

  /**
   * Clients wait for the same keys, most of them without a timeout, and others push one element for each. So if an
   * element is lost or a client is never served, the round does not end.
   */
  pops(): Round {
    const random = this.#random;
    const template = random.pick(POPS);
    const [kind] = kindsIn(template) as [Kind];
    const keys = this.#begin([kind], 3);
    const isMove = /MOVE|PUSH/.test(template);
    const sources = keys.slice(0, isMove ? 1 : template.split('@').length - 1);
    const pop = (): Request => {
      if (random.chance(0.1)) return [[kind === 'list' ? 'LPOP' : 'ZPOPMIN', random.pick(sources)]];
      const named = isMove ? [...sources, random.pick(keys.slice(1))] : this.#shuffled(sources);
      return [this.#filled(random.chance(0.3) ? withTimeout(template) : template, named)];
    };
    const push = () => this.#filled(kind === 'list' ? 'RPUSH @ !' : 'ZADD @ # !', [random.pick(sources)]);
    // The pauses lie around the timeouts.
    const pushTwo = (): Part =>
      random.chance(0.5)
        ? [random.below(25), [transaction([push(), push()])]]
        : [random.below(25), [[push()]], random.below(3), [[push()]]];
    const parts = [...this.#some(4, 4, (): Part => [random.below(10), [pop()]]), pushTwo(), pushTwo()];
    return { keys, setUp: [], parts };
  }

  #begin(kinds: readonly Kind[], tags: number): string[] {
    this.#tags = this.#shuffled(Array.from({ length: SLOTS }, (_, i) => i)).slice(0, tags);
    return kinds.flatMap((kind) => this.#tags.map((tag) => `${kind}:{${tag}}`));
  }

  #some<T>(least: number, most: number, make: () => T): T[] {
    return Array.from({ length: this.#random.between(least, most) }, make);
  }

  #shuffled<T>(items: readonly T[]): T[] {
    const left = [...items];
    return items.flatMap(() => left.splice(this.#random.below(left.length), 1));
  }

  #fill(key: string): Words {
    return this.#filled(ON_ONE_KEY[kindOf(key)][0] as string, [key]);
  }

  /** With these keys in turn, or else with drawn ones, of which the first two are in different slots. */
  #filled(template: string, keys: readonly string[] = []): Words {
    const tags = [...this.#shuffled(this.#tags).slice(0, 2), ...this.#some(2, 2, () => this.#random.pick(this.#tags))];
    let at = 0;
    return template
      .replace(/@(\w*)/g, (_, kind) => keys[at++] ?? `${kind}:{${tags[at - 1]}}`)
      .replaceAll('#', () => `${this.#random.below(4)}`)
      .replaceAll('!', () => `${this.#values++}`)
      .split(' ');
  }
}

/** Resolves to all calls, from the set-up to the reads of what is left. */
export async function play(clients: readonly RawClient[], { keys, setUp, parts }: Round): Promise<Call[]> {
  const calls: Call[] = [];
  let events = 0;
  const run = async (part: Part, i: number): Promise<void> => {
    const client = clients[i] as RawClient;
    for (const pipeline of part) {
      if (typeof pipeline === 'number') {
        if (pipeline > 0) await sleep(pipeline);
        continue;
      }
      const first = events;
      events += pipeline.length;
      client.send(Buffer.concat(pipeline.flat().map((words) => request(...words))));
      for (const [at, commands] of pipeline.entries()) {
        const replies = await client.replies(commands.length).catch((error: Error) => {
          const answered = calls.map((call) => JSON.stringify([call.request, call.reply]));
          throw new Error([`no reply to ${commands.join('; ')}: ${error.message}`, ...answered].join('\n'));
        });
        const used = keys.filter((key) => commands.some((words) => words.includes(key)));
        const times = { sentAt: first + at, answeredAt: events++ };
        calls.push({ client: i, request: commands, keys: used, ...times, reply: plain(replies.at(-1)) });
      }
    }
  };
  const show = (key: string): Request => {
    const reads = ON_ONE_KEY[kindOf(key)].slice(kindOf(key) === 'stream' ? -2 : -1);
    return transaction([...reads.map((template) => template.replace(/@\w+/, key).split(' ')), ['PERSIST', key]]);
  };
  await run([[[['DEL', ...keys]]]], CLIENTS - 1);
  calls.length = 0;
  await run([setUp], CLIENTS - 1);
  await Promise.all(parts.map(run));
  await run([keys.map(show)], CLIENTS - 1);
  return calls;
}
