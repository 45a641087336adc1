/** `lru_crawler metadump`, used by memcached-tool's `keys` and `dump`. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type MemcachedServer, startMemcached } from '../../support/memcached-server.js';
import { RawClient } from '../../support/raw-client.js';
import { TextClient } from '../../support/text-client.js';
import { waitFor } from '../../support/wait.js';

const DUMP = 'lru_crawler metadump all\r\n';

describe.each([{ shards: 1 }, { shards: 3 }])('a dump ($shards shards)', (options) => {
  let server: MemcachedServer;
  let resp: RawClient;
  let text: TextClient;
  beforeAll(async () => {
    server = await startMemcached(options);
    resp = await RawClient.open(server.process.port);
    text = await TextClient.open(server.port);
  });
  afterAll(async () => {
    resp.close();
    text.close();
    await server.process.kill();
  });

  it('has a line for each item, as memcached writes it', async () => {
    expect(await text.ask(DUMP)).toBe('END\r\n');
    await text.ask('set a 0 0 1\r\nx\r\nset b%c~d-e_f.g*h/\xe9 5 2000000000 3\r\nabc\r\nget a\r\n', 3);
    await resp.call('SET', 'of redis', 'x');
    await resp.call('SET', 'k'.repeat(251), 'x');
    const lines = (await text.ask(DUMP)).split('\n');
    expect(lines.splice(-2)).toEqual(['END\r', '']);
    const rest = (cas: string, fetched: string) =>
      expect.stringMatching(new RegExp(`^la=\\d{10} cas=${cas} fetch=${fetched} cls=\\d+ size=\\d+$`));
    expect(lines.sort().map((line) => line.split(/ (?=la=)/))).toEqual([
      ['key=a exp=-1', rest('[1-9]\\d*', 'yes')],
      ['key=b%25c~d-e_f.g%2Ah%2F%E9 exp=2000000000', rest('[1-9]\\d*', 'no')],
      ['key=of%20redis exp=-1', rest('0', 'no')],
    ]);
  });

  it('streams with backpressure and does not block other clients', async () => {
    const count = 100_000;
    await resp.call('FLUSHALL');
    await resp.call('DEBUG', 'POPULATE', String(count), 'k'.repeat(200), '1');
    const socket = connect(server.port, '127.0.0.1');
    await once(socket, 'connect');
    socket.pause();
    socket.write(DUMP);
    const waiting = async () => Number(/ omem=([1-9]\d*)/.exec(String(await resp.call('CLIENT', 'LIST')))?.[1] ?? 0);
    await waitFor(async () => (await waiting()) > 0);
    expect(await waiting()).toBeLessThan(1 << 20);
    expect(await text.ask('mn\r\n')).toBe('MN\r\n');

    const keys = new Set<string>();
    let rest = '';
    for await (const piece of socket.setEncoding('latin1')) {
      const lines = (rest + piece).split('\n');
      rest = lines.pop() as string;
      for (const line of lines) keys.add(line.split(' ')[0] as string);
      if (lines.at(-1) === 'END\r') break;
    }
    expect(keys.size).toBe(count + 1);
  });
});
