/** What tracking clients hear of an invalidation. A snapshot is open throughout, so no key is freed. */
import { describe, expect, it } from 'vitest';
import { request } from '../../support/resp.js';
import { SnapshotReader } from '../../support/snapshot-reader.js';
import { Stack } from '../../support/stack.js';

const DROP_ALL = '>2\r\n$10\r\ninvalidate\r\n_\r\n';
const keysIn = (text: string) => (text.match(/key:\w+/g) ?? []).sort();

/** Returns a function that sends lines, and gives all that the client has got since the last call. */
function connect(stack: Stack): (...lines: string[]) => Promise<string> {
  const client = stack.connect();
  return async (...lines) => {
    for (const line of lines) client.send(request(...line.split(' ')));
    await stack.settle();
    client.send(request('PING'));
    await stack.settle();
    return client.takeReplies().join('');
  };
}

describe.each([
  { shards: 1, dispatch: 'direct', command: 'CACHE.INVALIDATE' },
  { shards: 1, dispatch: 'ring', command: 'CACHE.STALE' },
  { shards: 3, dispatch: 'ring', command: 'CACHE.INVALIDATE' },
  { shards: 3, dispatch: 'direct', command: 'CACHE.STALE' },
] as const)('%j', ({ command, ...options }) => {
  async function start(keys: readonly string[]): Promise<Stack> {
    const stack = new Stack(options);
    await stack.askAll(...keys.map((key) => ['CACHE.SET', key, 'v', 'TAGS', 't']));
    await stack.line('CACHE.SET key:other v TAGS other');
    new SnapshotReader(stack, 2 ** 26);
    return stack;
  }

  it.each([`${command} none t`, `MULTI|${command} t|EXEC`, `EVAL return(redis.call('${command}','t')) 0`])(
    '%s names the keys in every mode',
    async (lines) => {
      const stack = await start(['key:a', 'key:b', 'key:c']);
      const track = async (mode: string) => {
        const client = connect(stack);
        await client('HELLO 3', ...`CLIENT TRACKING ${mode}`.split('|'));
        return client;
      };
      const reads = 'CACHE.GET key:a|CACHE.GET key:b STRICT t|GET key:other';
      const target = connect(stack);
      const id = /\d+/.exec(await target('CLIENT ID', 'SUBSCRIBE __redis__:invalidate'));
      await track(`ON REDIRECT ${id}|${reads}`);
      const sender = await track(`ON NOLOOP|${reads}`);
      const others = [
        [target, 'key:a key:b'],
        [await track(`ON|${reads}`), 'key:a key:b'],
        [await track(`ON OPTIN|CLIENT CACHING YES|${reads}`), 'key:a'],
        [await track(`ON OPTOUT|CLIENT CACHING NO|${reads}`), 'key:b'],
        [await track('ON BCAST'), 'key:a key:b key:c'],
        [await track('ON BCAST PREFIX key:c'), 'key:c'],
      ] as const;
      expect(keysIn(await sender(...lines.split('|')))).toEqual(['key:a', 'key:b']);
      for (const [client, keys] of others) expect(keysIn(await client()).join(' ')).toBe(keys);
    },
  );

  it.each([
    [4000, 0],
    [30, 60_000],
  ])('makes clients drop all for %i keys padded to %i bytes, but only once', async (count, length) => {
    const stack = await start(Array.from({ length: count }, (_, i) => `key:${i}`.padEnd(length)));
    const client = connect(stack);
    await client('HELLO 3', 'CLIENT TRACKING ON BCAST');
    expect(await client(`${command} t`)).toContain(DROP_ALL);
    await client('CACHE.SET key:new v TAGS t');
    const second = await client(`${command} t`);
    expect([keysIn(second), second.includes(DROP_ALL)]).toEqual([['key:new'], false]);
  });

  it.each(['SWAPDB 0 1', 'MULTI|SWAPDB 0 1|EXEC', "EVAL redis.call('SWAPDB',0,1) 0"])('%s drops all', async (lines) => {
    const client = connect(new Stack(options));
    expect(await client('HELLO 3', 'CLIENT TRACKING ON', 'GET key:a', 'SWAPDB 0 0')).not.toContain(DROP_ALL);
    expect(await client(...lines.split('|'))).toContain(DROP_ALL);
  });

  it('names a stale key again only when it is removed', async () => {
    const client = connect(await start(['key:a']));
    await client('HELLO 3', 'CACHE.STALE t', 'CLIENT TRACKING ON', 'GET key:a');
    expect(keysIn(await client(`${command} t`))).toEqual(command === 'CACHE.STALE' ? [] : ['key:a']);
  });
});
