/** Requests take effect in the order in which they were read. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { InProcessClient } from '../../dist/acceptor/clients/in-process/client.js';
import { InProcessConnection } from '../../dist/acceptor/clients/in-process/connection.js';
import { invalidationText } from '../../dist/acceptor/clients/tracking/tracking.js';
import { Output } from '../../dist/acceptor/connection/output.js';
import { atOnce } from '../../dist/acceptor/scheduling/slices.js';
import { freePort } from '../support/free-port.js';
import { type Mode, Racers, type Requests, send } from '../support/racers.js';
import { Random } from '../support/random.js';
import { request } from '../support/resp.js';
import { ifThorough, SEED } from '../support/seed.js';
import { LONG, UnitServer } from '../support/unit-server.js';
import { waitFor } from '../support/wait.js';

const PUSH = "return redis.call('RPUSH', KEYS[1], ARGV[1])";
const PUSH_UNDECLARED = "return redis.call('RPUSH', 'list', ARGV[1])";
const move = (tag: string, from: string) => [`${from}:${tag}`, 'list', 'LEFT', 'RIGHT'];

/** Each appends its tag to the list. `{list}:` is in the list's shard, and `far:` in any. */
const WRITES: Record<string, (tag: string) => Requests> = {
  RPUSH: (tag) => [['RPUSH', 'list', tag]],
  MULTI: (tag) => [['MULTI'], ['RPUSH', 'list', tag], ['EXEC']],
  'MULTI with PING and TIME': (tag) => [['MULTI'], ['PING'], ['RPUSH', 'list', tag], ['TIME'], ['EXEC']],
  EVAL: (tag) => [['EVAL', PUSH, 1, 'list', tag]],
  'a long EVAL': (tag) => [['EVAL', LONG + PUSH, 1, 'list', tag]],
  'EVAL without keys': (tag) => [['EVAL', PUSH_UNDECLARED, 0, tag]],
  LMOVE: (tag) => [['LMOVE', ...move(tag, '{list}')]],
  'LMOVE from afar': (tag) => [['LMOVE', ...move(tag, 'far')]],
  BLMOVE: (tag) => [['BLMOVE', ...move(tag, '{list}'), 0]],
  'BLMOVE from afar': (tag) => [['BLMOVE', ...move(tag, 'far'), 0]],
};
/** Each ends with a reply that contains the list's length. */
const READS: Record<string, Requests> = {
  LLEN: [['LLEN', 'list']],
  MULTI: [['MULTI'], ['LLEN', 'list'], ['EXEC']],
  EVAL_RO: [['EVAL_RO', "return redis.call('LLEN', KEYS[1])", 1, 'list']],
  EXISTS: [['EXISTS', 'list', 'none1', 'none2', 'none3']],
};
const TAGS = [...'abcdefghijkl'];

const MODES: Mode[] = [
  { shards: 1 },
  { shards: 4 },
  ...ifThorough<Mode>({ shards: 4, dispatch: 'ring' }),
  { shards: 1, appendonly: true },
  ...ifThorough({ shards: 4, appendonly: true }),
  { shards: 4, appendonly: true, dispatch: 'ring' },
  { shards: 4, appendonly: true, appendfsync: 'always' },
  { shards: 2, role: 'leader' },
  { shards: 2, role: 'follower' },
];

describe.each(MODES)('with %j', (mode) => {
  const isCluster = mode.role !== undefined;
  const hasLog = isCluster || mode.appendonly === true;
  let racers: Racers;
  let s: UnitServer;
  let control: InProcessClient;

  beforeAll(async () => {
    racers = await Racers.start(mode);
    ({ node: s, control } = racers);
    // A script's first run loads Lua, and with a log finds out that the script writes.
    for (const kind of ['EVAL', 'a long EVAL', 'EVAL without keys']) await send(control, WRITES[kind]?.('a') ?? []);
  }, 90_000);
  afterEach(() => {
    racers.disconnect();
    vi.restoreAllMocks();
  });
  afterAll(() => racers.close());

  /** Returns each group's last reply, as text. */
  async function race(...groups: Requests[]): Promise<string[]> {
    return (await racers.frozen(() => Promise.all(racers.start(groups)))).map(String);
  }

  async function reset(tags: readonly string[] = ['a']): Promise<void> {
    const sources = tags.flatMap((tag) => ['{list}', 'far'].map((from) => [`${from}:${tag}`, tag] as const));
    await send(control, [['DEL', 'list', ...sources.map(([key]) => key)], ...sources.map((one) => ['RPUSH', ...one])]);
  }

  async function orderOf(kinds: readonly string[]): Promise<string> {
    await reset(TAGS.slice(0, kinds.length));
    await race(...kinds.map((kind, i) => WRITES[kind]?.(TAGS[i] as string) ?? []));
    return String(await send(control, [['LRANGE', 'list', 0, -1]])).replaceAll(',', '');
  }

  it('keeps the order of every pair of writes', async () => {
    const swapped: string[] = [];
    for (const earlier of Object.keys(WRITES)) {
      for (const later of Object.keys(WRITES)) {
        racers.disconnect();
        // The second time, a connection takes the fast path of its last request.
        for (const time of ['first', 'again'])
          if ((await orderOf([earlier, later])) !== 'ab') swapped.push(`${later} before ${earlier}, ${time}`);
      }
    }
    expect(swapped).toEqual([]);
  }, 120_000);

  it(`keeps the order of many writes (SEED=${SEED})`, async () => {
    const random = new Random(SEED);
    // With a log, units pass the requests that wait for a long script.
    const all = Object.keys(WRITES).filter((kind) => !hasLog || kind !== 'a long EVAL');
    for (let round = 0; round < 30; round++) {
      const some = Array.from({ length: random.between(2, 4) }, () => random.pick(all));
      const kinds = TAGS.map(() => random.pick(some));
      expect(await orderOf(kinds), kinds.join(', ')).toBe(TAGS.join(''));
    }
  });

  it.runIf(!hasLog)('keeps the place of a waiter if a long script ends before a later one knows its keys', async () => {
    const { units, locks, blocking, dispatcher } = s.server.parts;
    await reset();
    const long = send(racers.client(0), [['EVAL', `for i = 1, 5e7 do end ${PUSH}`, 1, 'list', 'a']]);
    await Promise.race([long, waitFor(() => s.server.parts.ports.some((port) => port.isLongLocked))]);
    const waiter = send(racers.client(1), WRITES.EVAL?.('b') ?? []);
    await nextTurn();
    // The next script needs a lock round, which comes only after the long one.
    vi.spyOn(dispatcher.order, 'review').mockImplementation(() => {});
    vi.spyOn(blocking, 'hasReadyKeys', 'get').mockReturnValueOnce(true);
    vi.spyOn(locks, 'runLater').mockImplementationOnce(() => void long.then(() => locks.runLater(units)));
    await Promise.all([waiter, send(racers.client(2), WRITES['EVAL without keys']?.('c') ?? [])]);
    expect(await send(control, [['LRANGE', 'list', 0, -1]])).toEqual(['a', 'b', 'c']);
  });

  // A large reply has the same effect on later runs as a few milliseconds of run time.
  it.each([
    ['short', '', ''],
    ['slow', '', "return string.rep('x', 100000)"],
    ['long', LONG, ''],
  ])('keeps the place of a %s script that is new, or has not written lately', async (_, head, tail) => {
    for (const before of [[], [['SET', 'other', 1]]]) {
      for (const later of ['RPUSH', 'MULTI', 'EVAL']) {
        const name = `after ${before.length} writes, before ${later}`;
        const source = `${head} if ARGV[2] == '1' then ${PUSH} end ${tail} -- ${name}`;
        const script = (writes: number) => [['EVAL', source, 1, 'list', 'a', writes]];
        const raceWith = async (kind: string) => {
          await reset();
          await race(before, script(1), WRITES[kind]?.('b') ?? []);
          return send(control, [['LRANGE', 'list', 0, -1]]);
        };
        // With a log, units pass the first run of a long script.
        expect(await raceWith(hasLog && head === LONG ? 'RPUSH' : later), `new, ${name}`).toEqual(['a', 'b']);
        for (let i = 0; i < 5; i++) await send(control, script(0));
        expect(await raceWith(later), `idle, ${name}`).toEqual(['a', 'b']);
      }
    }
  });

  it.runIf(hasLog)('keeps the place of such a script if a lease ends before it starts', async () => {
    const script = (writes: number) => [['EVAL', `if ARGV[2] ~= '0' then ${PUSH} end`, 1, 'list', 'a', writes]];
    for (const writes of [1, 0, 0, 0, 0, 0]) await send(control, script(writes));
    await reset();
    vi.spyOn(s.server.parts.replication(), 'mayRead').mockReturnValueOnce(true).mockReturnValueOnce(false);
    await race(script(1), [['RPUSH', 'list', 'b']]);
    expect(await send(control, [['LRANGE', 'list', 0, -1]])).toEqual(['a', 'b']);
  });

  it.skipIf(isCluster)('shows a read the earlier writes, and without a log no later one', async () => {
    for (const [write, writing] of Object.entries(WRITES)) {
      for (const [read, reading] of Object.entries(READS)) {
        await reset();
        const [before, , after] = await race(reading, writing('a'), reading);
        expect([hasLog ? '0' : before, after], `${read} around ${write}`).toEqual(['0', '1']);
      }
    }
  });

  it.skipIf(isCluster)('aborts a transaction for a write after its WATCH, and for none before', checkWatch);

  async function checkWatch(): Promise<void> {
    for (const [write, writing] of Object.entries(WRITES)) {
      await reset();
      await race([['WATCH', 'list']], writing('a'), [['WATCH', 'list']]);
      const [before, , after] = await race(READS.MULTI ?? [], [], READS.MULTI ?? []);
      expect([hasLog ? 'null' : before, after], write).toEqual(['null', '1']);
    }
  }

  it('gives an element to an earlier BLPOP, not to a later LPOP', checkWaiter);

  async function checkWaiter(): Promise<void> {
    await reset();
    const pushAndPop = [
      ['RPUSH', 'list', 'x'],
      ['LPOP', 'list'],
    ];
    const [waited, popped] = racers.start([[['BLPOP', 'list', 0]], pushAndPop]);
    expect(await racers.frozen(async () => popped)).toBe(null);
    expect(await waited).toEqual(['list', 'x']);
  }

  it('gives the element of an unanswered push to a BLPOP, not to a later LPOP', async () => {
    await reset();
    const replies = await race([['RPUSH', 'list', 'x']], [['BLPOP', 'list', 5]], [['LPOP', 'list']]);
    expect(replies).toEqual(['1', 'list,x', 'null']);
  });

  it('gives an element to a waiter, not to the next script, although that has only pushed so far', async () => {
    const script = (...words: string[]) => [
      'EVAL',
      'return redis.call(ARGV[1], KEYS[1], ARGV[2])',
      1,
      'list',
      ...words,
    ];
    for (const second of ['RPUSH', 'RPUSH', 'RPUSH', 'RPUSH', 'LPOP']) {
      await reset();
      const waited = [0, 1].map((i) => send(racers.client(i), [['BLPOP', 'list', 0]]));
      await waitFor(() => s.server.parts.blocked.size === 2);
      await send(control, [script('RPUSH', '1'), script('RPUSH', '2'), script(second, '1')]);
      expect(await send(control, [['LLEN', 'list']]), second).toBe(Number(second === 'RPUSH'));
      expect(s.server.parts.blocked.size).toBe(0);
      expect((await Promise.all(waited)).map(String).sort()).toEqual(['list,1', 'list,2']);
    }
  });

  it('publishes to an earlier SUBSCRIBE, however busy the main thread is', () => checkSubscriber(['news']));

  async function checkSubscriber(channels: readonly string[]): Promise<void> {
    const { parts } = s.server;
    const subscriber = new InProcessConnection(parts, { received: () => {}, closed: () => {} });
    const finished = new Promise<void>((resolve) => onTestFinished(() => resolve(subscriber.destroy())));
    vi.spyOn(parts.slices, 'run').mockImplementation((steps) => finished.then(() => atOnce(steps)));
    subscriber.write(request('SUBSCRIBE', ...channels));
    expect(await race([['PUBLISH', 'news', 'x']])).toEqual(['1']);
  }

  it('gives a reader of $ the entry of each later write', async () => {
    const add = ['XADD', 'stream', '*', 'f', 'v'];
    for (const writing of [[add], [['MULTI'], add, ['EXEC']], [['EVAL', 'redis.call(unpack(ARGV))', 0, ...add]]]) {
      const [, read] = await race([['SET', 'other', 1]], [['XREAD', 'BLOCK', 0, 'STREAMS', 'stream', '$']], writing);
      expect(read).not.toBe('null');
    }
  });

  /** Sends a line, and returns the next read from the socket. */
  async function ask(socket: Socket, line: string): Promise<string> {
    socket.write(`${line}\r\n`);
    return String((await once(socket, 'data'))[0]);
  }

  function open(): Socket {
    const socket = connect(s.server.listeners.addresses[0]?.port as number, '127.0.0.1');
    onTestFinished(() => void socket.destroy());
    return socket;
  }

  it('gives no element to a waiter whose connection was reset', checkReset);

  async function checkReset(): Promise<void> {
    await reset();
    const [worker, producer] = [open(), open()];
    await ask(producer, 'PING');
    worker.write('BLPOP list 0\r\n');
    await waitFor(() => s.server.parts.blocked.size === 1);
    worker.resetAndDestroy();
    await ask(producer, 'RPUSH list job');
    expect(await ask(producer, 'LLEN list')).toBe(':1\r\n');
  }

  it.each(['ON', 'ON BCAST'])('sends the invalidation with the reply to its write, with tracking %s', (how) =>
    checkInvalidation(how),
  );

  it.runIf(!hasLog)("sends a transaction's invalidation before the reply to the next one", async () => {
    const socket = open();
    for (const line of ['SET k old', 'HELLO 3']) await ask(socket, line);
    let text = '';
    socket.on('data', (bytes) => (text += bytes));
    // The first transaction must wait until the shards have heard of the tracking.
    const read = ['MULTI', 'GET k', 'EXEC'];
    const lines = ['CLIENT TRACKING ON', 'MULTI', 'GET k', 'SET k new', 'EXEC', ...read, ...read, 'ECHO last'];
    socket.write(Buffer.concat(lines.map((line) => request(...line.split(' ')))));
    await waitFor(() => text.includes('last'));
    expect(text.match(/invalidate|old|new/g)).toEqual(['old', 'invalidate', 'new', 'new']);
  });

  it.each(['ON', 'ON BCAST'])('sends an invalidation ahead of later replies, with tracking %s', async (how) => {
    await send(control, [['SADD', '{k}big', ...Array.from({ length: 30_000 }, (_, i) => `m${i}`)]]);
    const socket = open();
    for (const line of ['SET k old', 'HELLO 3', `CLIENT TRACKING ${how}`]) await ask(socket, line);
    let text = '';
    let atReply: string | undefined;
    socket.on('data', (bytes) => {
      text += bytes;
      if (text.includes('old')) atReply ??= text;
    });
    const later = 'MULTI\r\nINCR n\r\nEXEC\r\n'.repeat(20);
    for (const write of ['SET k old GET', 'MULTI\r\nSET k old GET\r\nEXEC']) {
      for (const rest of ['SUNIONSTORE {k}copy {k}big {k}big\r\n', later]) {
        await ask(socket, 'GET k');
        [text, atReply] = ['', undefined];
        socket.write(`${write}\r\n${rest}ECHO last\r\n`);
        await waitFor(() => text.includes('last'));
        expect(atReply, `${write}, ${rest.slice(0, 11)}`).toContain('$1\r\nk\r\n');
      }
    }
  });

  it.each(['ON', 'ON BCAST'])('sends an invalidation ahead of long replies, with tracking %s', async (how) => {
    const items = Array.from({ length: 30_000 }, (_, i) => `item ${i}`);
    await send(control, [
      ['MSET', 'k', 'old', '{k}long', 'x'.repeat(2 ** 20), '{k}short', 'x'.repeat(1000)],
      ['DEL', '{k}list'],
      ['RPUSH', '{k}list', ...items],
    ]);
    const socket = open();
    for (const line of ['HELLO 3', `CLIENT TRACKING ${how}`]) await ask(socket, line);
    let text = '';
    socket.on('data', (bytes) => (text += bytes));
    const range = 'LRANGE {k}list 0 -1\r\n';
    for (const before of ['', range]) {
      for (const after of ['GET {k}long\r\n', range, 'GET {k}short\r\n'.repeat(200)]) {
        // A repeated invalidation of the previous write may arrive ahead of this reply.
        text = '';
        socket.write('GET k\r\n');
        await waitFor(() => text.includes('old\r\n'));
        text = '';
        socket.write(`${before}SET k old GET\r\n${after}ECHO last\r\n`);
        await waitFor(() => text.includes('last'));
        const upToLongReply = text.slice(0, text.indexOf('old') + 9000);
        expect(upToLongReply.includes('$1\r\nk\r\n'), `${before}${after.slice(0, 12)}`).toBe(true);
        const replies = text.replaceAll(invalidationText(['k'], true), '');
        const value = (length: number) => `$${length}\r\n${'x'.repeat(length)}\r\n`;
        const expected = `${before}$3\r\nold\r\n${after}$4\r\nlast\r\n`
          .replaceAll(range, () => String(request(...items)))
          .replaceAll('GET {k}long\r\n', () => value(2 ** 20))
          .replaceAll('GET {k}short\r\n', () => value(1000));
        expect(replies === expected, 'the replies are whole').toBe(true);
        expect(/\nk\r\n(\$\d+\r\n)?item|x>2/.test(text), 'a push is inside a reply').toBe(false);
      }
    }
  });

  async function checkInvalidation(how: string, tamper = () => {}): Promise<void> {
    const socket = open();
    for (const line of ['HELLO 3', `CLIENT TRACKING ${how}`]) await ask(socket, line);
    tamper();
    for (const write of ['SET k v', 'MSET k v a v b v', `EVAL "redis.call('SET', 'k', 'v')" 0`]) {
      await ask(socket, 'GET k');
      expect(await ask(socket, write), write).toMatch(/^(?=.*invalidate)(?=.*(\+OK|_)\r\n)/s);
    }
  }

  it.each([
    ['CLIENT TRACKING ON', 'CLIENT TRACKING OFF', 'invalidate'],
    ['CLIENT TRACKING ON', 'RESET', 'invalidate'],
    ['SUBSCRIBE __keyspace@0__:k', 'UNSUBSCRIBE', 'message'],
  ])("after %s, sends a write's push although %s follows it at once", async (begin, end, push) => {
    await send(control, [['CONFIG', 'SET', 'notify-keyspace-events', 'KA']]);
    onTestFinished(async () => void (await send(control, [['CONFIG', 'SET', 'notify-keyspace-events', '']])));
    const socket = open();
    for (const line of ['HELLO 3', begin, 'GET k']) await ask(socket, line);
    let text = '';
    socket.on('data', (bytes) => (text += bytes));
    socket.write(`SET k v\r\n${end}\r\nECHO last\r\n`);
    await waitFor(() => text.includes('last'));
    expect(text).toContain(push);
  });

  it('unblocks an earlier BLPOP', async () => {
    await reset();
    const [id = ''] = await race([['CLIENT', 'ID']]);
    expect(await race([['BLPOP', 'list', 5]], [['CLIENT', 'UNBLOCK', id]])).toEqual(['null', '1']);
  });

  // Each canary breaks one part of the rule, in a mode in which that must show.
  describe('notices', () => {
    const fails = (check: Promise<void>) => expect(check).rejects.toMatchObject({ name: 'AssertionError' });

    it.runIf(mode.appendfsync === 'always')('a WATCH that overtakes a write', () => {
      vi.spyOn(s.server.parts.replication()?.lane, 'readBarrier').mockReturnValue('acknowledged');
      return fails(checkWatch());
    });

    it.runIf(mode.role === 'follower')('a push that does not know of a waiter', () => {
      vi.spyOn(s.server.parts.acceptor.engine, 'mayWake').mockReturnValue(false);
      return fails(checkWaiter());
    });

    it.runIf(mode === MODES[0])('a SUBSCRIBE that takes several steps', () =>
      fails(checkSubscriber([...Array.from({ length: 1000 }, (_, i) => `other${i}`), 'news'])),
    );

    it.runIf(mode === MODES[0])('a reset that is seen late', () => {
      const { clients } = s.server.parts;
      vi.spyOn(clients, 'closed').mockImplementation(() => {});
      return fails(checkReset());
    });

    it.runIf(mode === MODES[0])('an invalidation that trails the reply', () =>
      fails(
        checkInvalidation('ON', () => {
          vi.spyOn(Output.prototype, 'hold').mockImplementation(() => {});
          vi.spyOn(s.server.parts.posts, 'flush').mockImplementation(() => {});
        }),
      ),
    );
  });
});

it.each<Mode>([
  { shards: 2, appendonly: true },
  { shards: 2, role: 'leader' },
])('a new script keeps its place while Lua loads, with %j', async (mode) => {
  const racers = await Racers.start(mode);
  onTestFinished(() => racers.close());
  const { executor } = racers.node.server.parts;
  await send(racers.control, [['DEL', 'list']]);
  const load = executor.load.bind(executor);
  executor.load = () => sleep(20).then(load);
  const groups = ['EVAL', 'MULTI', 'EVAL without keys'].map((kind, i) => WRITES[kind]?.(TAGS[i] as string) ?? []);
  await racers.frozen(() => Promise.all(racers.start(groups)));
  expect(await send(racers.control, [['LRANGE', 'list', 0, -1]])).toEqual(['a', 'b', 'c']);
});

describe('on a single node with a log, a read that arrives during a long script', () => {
  const READERS: Requests[] = [[['WATCH', 'list']], [['OBJECT', 'REFCOUNT', 'list']], ...Object.values(READS)];

  async function stalled(busyReplyThreshold: number) {
    const racers = await Racers.start({ shards: 1, appendonly: true, busyReplyThreshold });
    onTestFinished(() => racers.close());
    const script = await racers.node.stall("redis.call('RPUSH', 'list', 'a')");
    const log = racers.node.server.parts.replication();
    const needReadIndex = (arrives: Promise<void>) => {
      vi.spyOn(log.lane, 'isCurrent').mockReturnValue(false);
      vi.spyOn(log.lane.reads, 'wait').mockReturnValue(arrives);
    };
    return { racers, script, log, needReadIndex };
  }

  it.each([false, true])('follows its write, however late that commits (needs a read index: %s)', async (needs) => {
    const { racers, script, log, needReadIndex } = await stalled(0);
    let allow = () => {};
    if (needs) needReadIndex(new Promise((resolve) => (allow = resolve)));
    const tell = log.tell.bind(log);
    vi.spyOn(log, 'tell').mockImplementation(async (news) => {
      if (news.action === 'propose') {
        allow();
        for (let turn = 0; turn < 50; turn++) await nextTurn();
      }
      tell(news);
    });
    const replies = racers.start(READERS);
    await script.finish();
    expect((await Promise.all(replies)).map(String)).toEqual(['OK', ...READERS.slice(1).map(() => '1')]);
    expect(await send(racers.client(0), READS.MULTI as Requests)).toEqual([1]);
  });

  it('does not wait if it reads no key', async () => {
    const { racers, script } = await stalled(0);
    const replies = racers.start([[['SCRIPT', 'EXISTS', 'none']], [['FUNCTION', 'LIST']], [['FT._LIST']]]);
    expect(await Promise.all(replies)).toEqual([[0], [], []]);
    await script.finish();
  });

  it('gets BUSY, even if its read index never comes', async () => {
    const { racers, needReadIndex } = await stalled(1000);
    needReadIndex(new Promise(() => {}));
    for (const reply of await Promise.all(racers.start(READERS))) expect(reply).toContain('BUSY');
    expect(await send(racers.control, [['SCRIPT', 'KILL']])).toBe('OK');
  });
});

it('a truncated datagram that has had to wait does not swallow the next one', async () => {
  const port = await freePort();
  const s = await UnitServer.start({ shards: 1, memcachedUdpPort: port });
  const socket = createSocket('udp4');
  onTestFinished(() => s.close().finally(() => socket.close()));
  const send = (text: string) => socket.send(`\0\x01\0\0\0\x01\0\0${text}`, port, '127.0.0.1');
  const { order } = s.server.parts.dispatcher;
  vi.spyOn(order, 'review').mockImplementation(() => {});
  order.enter(s);
  send('set k 0 0 100\r\nabc');
  await waitFor(() => order.hasWaiting);
  order.leave(s);
  send('get k\r\n');
  expect(String((await once(socket, 'message'))[0]).slice(8)).toBe('END\r\n');
});
