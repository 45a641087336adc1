/** Every client gets the same bytes from a server with its fast paths as from one without, pushes included. */
import { expect, it, onTestFinished } from 'vitest';
import { Random } from '../../../support/random.js';
import { RawClient, request } from '../../../support/raw-client.js';
import { ifThorough, SEED, sized } from '../../../support/seed.js';
import type { Options } from '../../../support/server-process.js';
import { waitFor } from '../../../support/wait.js';
import { blockedClients } from '../../../support/waiters.js';
import { OneServer, ThreeNodes } from '../../restarts/servers.js';
import { LEADERLESS_DATABASE, Requests, SETUP } from './requests.js';

const WRITERS = 2;
const END = 'end-of-round';

const encode = (lines: readonly string[]) => Buffer.concat(lines.map((line) => request(...line.split(' '))));

/** A client that keeps all bytes that it receives. */
class Recorder {
  readonly client: RawClient;
  #text = '';
  #wake = () => {};

  constructor(client: RawClient) {
    this.client = client;
    client.socket.on('data', (bytes: Buffer) => {
      this.#text += bytes.toString('latin1');
      this.#wake();
    });
  }

  /** Resolves to all bytes since the last call, up to the replies to these lines. The first PING may be skipped. */
  async run(lines: readonly string[]): Promise<string> {
    this.client.send(encode([...lines, 'PING', `PING ${END}`]));
    while (!this.#text.includes(`${END}\r\n`))
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    const end = this.#text.indexOf(END) + END.length + 2;
    const text = this.#text.slice(0, end);
    this.#text = this.#text.slice(end);
    // HELLO tells the client's id and the node's role.
    return text.replaceAll('\r\n', ' ').replace(/ id :\d+| role \$\d+ \w+/g, '');
  }
}

/**
 * An invalidation follows all replies that its client has in flight, and is repeated among them if the client has caused
 * it. With a log or rings, their number depends on timing.
 */
function withInvalidationsLast(text: string): string {
  const pattern = />2 \$10 invalidate \*1 \$\d+ \S+ /g;
  return text.replace(pattern, '') + [...new Set(text.match(pattern))].sort().join('');
}

/** A transaction that has had to wait for its client's next slice gets its invalidations before its reply too. */
const withoutRepeats = (text: string): string =>
  text.replace(/(?<=\+QUEUED )((?:>2 \$10 invalidate \*1 \$\d+ \S+ )+)(?=\*(?:(?!\+QUEUED).)*?\1)/g, '');

async function open(isCluster: boolean, options: Options) {
  const servers = isCluster ? await ThreeNodes.make(options) : new OneServer(options);
  onTestFinished(() => servers.end());
  const isInOneTurn = !isCluster && options.appendonly === undefined && options.dispatch === undefined;
  const port = (await servers.start())[0] as number;
  const clients = await Promise.all(Array.from({ length: WRITERS + 3 }, () => RawClient.open(port)));
  for (const client of clients) onTestFinished(() => client.close());
  const admin = clients.pop() as RawClient;
  for (const line of SETUP)
    expect(await admin.callWith(line.split(' ').map((word) => word.replace('\t', ' ')))).not.toMatch(/^-/);
  const [listener, waiter, ...writers] = clients.map((one) => new Recorder(one)) as [Recorder, Recorder, ...Recorder[]];
  await listener.run(['SUBSCRIBE news other']);

  /** Resolves to what each client has received. */
  const round = async (setting: string[], writer: number, lines: string[], hasWaiter: boolean): Promise<string[]> => {
    expect(await admin.callWith(setting)).toBe('OK');
    await admin.call('DEL', 'queue');
    const woken = hasWaiter ? waiter.run(['BLPOP queue 0']) : '';
    if (hasWaiter) await waitFor(async () => (await blockedClients(admin)) === 1);
    const replies = await (writers[writer] as Recorder).run(lines);
    await admin.call('RPUSH', 'queue', 'last');
    const received = [await woken, await listener.run([])];
    for (const [i, one] of writers.entries()) received.push((i === writer ? replies : '') + (await one.run([])));
    return received.map(isInOneTurn ? withoutRepeats : withInvalidationsLast);
  };
  const calls = async () =>
    String(await admin.call('INFO', 'commandstats'))
      .replace(/usec=.*?(?=rejected)/g, '')
      .split('\r\n')
      .filter((line) => /^cmdstat_(multi|exec|eval|fcall|s?publish|blpop):/.test(line))
      .sort();
  return { round, calls };
}

async function compare(isCluster: boolean, options: Options, rounds: number, unlike: Options = {}): Promise<void> {
  const fast = await open(isCluster, options);
  const slow = await open(isCluster, { ...options, 'debug-fast-paths': 'no', ...unlike });
  const random = new Random(SEED);
  const requests = new Requests(random, isCluster);
  const states = Array.from({ length: WRITERS }, (): string[] => []);
  for (let i = 0; i < rounds; i++) {
    const writer = random.below(WRITERS);
    const lines = [...(random.chance(0.5) ? [requests.clientState()] : []), ...requests.pipeline()];
    const step = [requests.serverState(), writer, lines, random.chance(0.2)] as const;
    const [received, expected] = await Promise.all([fast.round(...step), slow.round(...step)]);
    const before = states[writer] as string[];
    const story = `round ${i}, after ${before.slice(before.lastIndexOf('RESET') + 1).join(', ')}:\n${lines.join('\n')}`;
    expect(received, `${story}\nSEED=${SEED} npx vitest run test/fuzz/modes/fast-paths`).toEqual(expected);
    before.push(...lines.filter((line) => /^(HELLO|(UN)?SUB|CLIENT|AUTH|SELECT|RESET)/.test(line)));
  }
  expect(await fast.calls()).toEqual(await slow.calls());
}

it.each([
  { mode: 'no log', isCluster: false, options: { shards: 2 } },
  { mode: 'a log', isCluster: false, options: { shards: 1, appendonly: 'yes', appendfsync: 'no' } },
  { mode: 'three nodes', isCluster: true, options: { shards: 2, 'leaderless-database': LEADERLESS_DATABASE } },
  ...ifThorough({ mode: 'rings', isCluster: false, options: { shards: 4, dispatch: 'ring' } }),
])('with $mode', { timeout: 600_000 }, ({ isCluster, options }) =>
  compare(isCluster, options as Options, sized(isCluster ? 450 : 1500)),
);

it('detects a server that differs', { timeout: 600_000 }, async () => {
  await expect(compare(false, {}, 1500, { databases: 1 })).rejects.toThrow(/^round \d+/);
});
