/** The time limits, the circuit breaker and the backlog, with fake timers and a client that queues as the real ones do. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Guard } from '../../../../src/library/adapters/guard.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

class QueueingClient {
  status = 'ready';
  isSilent = false;
  latencyMs = 0;
  refusal = (_name: string): string | undefined => undefined;
  readonly queue: (() => void)[] = [];
  /** Without the probes. */
  readonly executed: string[] = [];

  async call(...words: string[]): Promise<unknown> {
    if (this.isSilent) await new Promise<void>((resolve) => this.queue.push(resolve));
    if (this.latencyMs !== 0) await new Promise((resolve) => setTimeout(resolve, this.latencyMs));
    const refusal = this.refusal(words[0] as string);
    if (refusal !== undefined) throw new Error(refusal);
    if (!/^EXISTS|\d{19}$/.test(words.join(' '))) this.executed.push(words.join(' '));
    return words[0] === 'CACHE.LEASE' ? ['miss', null, '7'] : 1;
  }

  resume(): void {
    this.isSilent = false;
    for (const run of this.queue.splice(0)) run();
  }
}

function watch(promise: Promise<unknown>): { state: string } {
  const watched = { state: 'pending' };
  promise.then(
    () => (watched.state = 'done'),
    (error) => (watched.state = error.message),
  );
  return watched;
}

async function stateAfter(ms: number, promise: Promise<unknown>): Promise<string> {
  const watched = watch(promise);
  await pass(ms);
  return watched.state;
}

async function setUp(how: Partial<QueueingClient> = {}) {
  const [client, onError] = [new QueueingClient(), vi.fn()];
  const guard = new Guard(client, { onError });
  await stateAfter(100, guard.send(['EXISTS', 'k']));
  return { client: Object.assign(client, how), guard, onError, read: () => guard.send(['CACHE.GET', 'k']) };
}

describe('a read', () => {
  it('waits only once for a silent server, queues little, and works again by itself', async () => {
    const { client, onError, read } = await setUp({ isSilent: true });
    const first = watch(read());
    await pass(499);
    expect(first.state).toBe('pending');
    await pass(1);
    expect(first.state).toMatch(/within 500 ms/);
    for (let hour = 0; hour < 24; hour++) {
      expect(await stateAfter(0, read())).toMatch(/within 500 ms/);
      await pass(3_600_000);
    }
    expect(client.queue.length).toBeLessThan(20);
    expect(onError).toHaveBeenCalledOnce();
    client.resume();
    await pass(0);
    expect(await read()).toBe(1);
  });

  it('works again although the client has lost a probe', async () => {
    const { client, read } = await setUp({ isSilent: true });
    await stateAfter(600, read());
    client.isSilent = false;
    await pass(6000);
    expect(await read()).toBe(1);
  });

  it('does not wait again for a server that stays slow, which still gets invalidations', async () => {
    const { guard, read } = await setUp({ latencyMs: 800 });
    await stateAfter(60_000, read());
    expect(await stateAfter(0, read())).toMatch(/within/);
    expect(await stateAfter(800, guard.invalidate(['t']))).toBe('done');
  });

  it.each([true, false])('of a burst waits for its turn only if replies come: %s', async (isAnswered) => {
    const { client, guard, read } = await setUp({ isSilent: true });
    const last = Array.from({ length: 10_000 }, () => watch(read())).at(-1);
    for (let i = 0; i < 10; i++) {
      if (isAnswered) for (const run of client.queue.splice(0, 1000)) run();
      await pass(100);
    }
    expect([guard.isAvailable, last?.state]).toEqual([
      isAnswered,
      expect.stringMatching(isAnswered ? /done/ : /within/),
    ]);
  });

  it.each(['OOM full', 'a wrapper: OOM full'])('goes on while writes get %s', async (text) => {
    const { guard, onError, read } = await setUp({
      refusal: (name) => (name === 'CACHE.LEASE' ? text : undefined),
    });
    await expect(guard.send(['CACHE.LEASE', 'k', '1'])).rejects.toThrow('OOM');
    expect([await read(), onError.mock.calls.length]).toEqual([1, 1]);
  });

  it('leaves no timer once the client is closed', async () => {
    const { read } = await setUp({ status: 'end', refusal: () => 'Connection is closed.' });
    await stateAfter(1000, read());
    expect(vi.getTimerCount()).toBe(0);
  });

  it('calls a function again that has failed to give a client', async () => {
    const source = vi.fn(async () => new QueueingClient()).mockRejectedValueOnce(new Error('refused'));
    const guard = new Guard(source, { onError() {} });
    expect(await stateAfter(200, guard.send(['CACHE.GET', 'k']))).toBe('refused');
    expect(await guard.send(['CACHE.GET', 'k'])).toBe(1);
  });
});

describe('an invalidation', () => {
  it.each([{ isSilent: true }, { refusal: () => 'The client is offline' }])(
    'outlasts a slow connection: %o',
    async (how) => {
      const { client, guard, read } = await setUp(how);
      await stateAfter(600, read());
      const invalidation = watch(guard.invalidate(['t']));
      await pass(4000);
      Object.assign(client, { refusal() {} }).resume();
      await pass(100);
      expect(invalidation.state).toBe('done');
    },
  );

  it('outlasts a stalled event loop', async () => {
    vi.useRealTimers();
    const client = Object.assign(new QueueingClient(), { isSilent: true });
    const invalidation = new Guard(client, { invalidationTimeout: 20 }).invalidate(['t']);
    setTimeout(() => client.resume(), 30);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
    await expect(invalidation).resolves.toBeUndefined();
  });

  it('that fails is reported, stops reads, and is repeated before the next', async () => {
    const refusal = (name: string) => (/GET|EXISTS/.test(name) ? undefined : 'MISCONF no disk');
    const { client, guard, onError, read } = await setUp({ refusal });
    expect(await stateAfter(5100, guard.invalidate(['a']))).toMatch(/^MISCONF.*will be repeated/);
    expect(await stateAfter(0, guard.invalidate(['b'], true))).toMatch(/will be repeated/);
    expect(await stateAfter(10_000, guard.delete('c'))).toMatch(/will be repeated/);
    expect(onError).toHaveBeenCalledTimes(3);
    await expect(read()).rejects.toThrow('MISCONF');
    client.refusal = () => undefined;
    await pass(100);
    await read();
    expect(client.executed).toEqual(['CACHE.INVALIDATE a', 'CACHE.STALE b', 'UNLINK c', 'CACHE.GET k']);
  });

  it.each(['NOPERM not you', 'ERR a tag can have at most 1000 bytes'])('is not repeated after %s', async (text) => {
    const { guard, onError } = await setUp({ refusal: () => text });
    await expect(guard.invalidate(['t'])).rejects.toThrow(text);
    expect([guard.isAvailable, onError.mock.calls.length]).toEqual([true, 1]);
  });

  it('is widened, or says that it is lost, when the backlog is full', async () => {
    const { client, guard } = await setUp({ refusal: () => 'connect ECONNREFUSED' });
    await stateAfter(5100, guard.invalidate(Array.from({ length: 10_000 }, (_, i) => `t${i}`)));
    await expect(guard.invalidate(['more'])).rejects.toThrow('will not be repeated');
    for (const key of ['a', 'b']) await expect(guard.delete(key, 'all')).rejects.toThrow('will be repeated');
    client.refusal = () => undefined;
    await pass(100);
    expect(client.executed.slice(9999)).toEqual(['CACHE.INVALIDATE t9999', 'CACHE.INVALIDATE all']);
  });
});

describe('a write', () => {
  const setPlainly = (guard: Guard, key: string) =>
    guard.replace({ key, text: 'v', expiry: [], tags: ['t'] }, 't', true);

  it('gives back a lease that comes late', async () => {
    const { client, guard } = await setUp({ isSilent: true });
    await stateAfter(600, guard.send(['CACHE.LEASE', 'k', '1']));
    client.resume();
    await pass(0);
    expect(client.executed).toEqual(['CACHE.LEASE k 1', 'CACHE.RELEASE k 7']);
  });

  it('is undone if a pool sends it after the outage', async () => {
    const { client, guard } = await setUp({ isSilent: true });
    await stateAfter(600, setPlainly(guard, 'k'));
    const late = client.queue.shift();
    client.resume();
    await pass(1000);
    late?.();
    await pass(0);
    expect(client.executed.slice(-2)).toEqual(['CACHE.SET k v TAGS t', 'UNLINK k']);
  });

  it('keeps its key from being read for as long as it may land', async () => {
    const { client, guard, read } = await setUp({ isSilent: true });
    await stateAfter(600, setPlainly(guard, 'k'));
    const late = client.queue.shift();
    client.resume();
    await pass(1000);
    expect([await guard.send(['CACHE.GET', 'other']), await stateAfter(0, read())]).toEqual([
      1,
      expect.stringMatching(/unanswered/),
    ]);
    late?.();
    await pass(200);
    expect(await read()).toBe(1);
  });

  it.each([undefined, 'OOM full'])('does not prolong an outage under steady traffic (%s)', async (text) => {
    const refusal = (name: string) => (name === 'CACHE.SET' ? text : undefined);
    const { client, guard, read } = await setUp({ isSilent: true, latencyMs: 10, refusal });
    await stateAfter(600, read());
    client.resume();
    for (let i = 0; i < 100; i++) await stateAfter(3, setPlainly(guard, `k${i}`));
    expect(guard.isAvailable).toBe(true);
    expect(client.executed).toContain('UNLINK k0');
  });
});
