/** What the modules of Redis and Valkey have saved, and ringshard cannot store. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { idOf, redisDocument } from '../../support/json-payloads.js';
import { plain, request } from '../../support/raw-client.js';
import { ReplyReader } from '../../support/reply-reader.js';
import { fileIn, runTool, useSavingServers } from '../../support/saving-servers.js';

const { start, newDirectory } = useSavingServers();
const LIMIT = 16 * 1024 ** 2;
const bytes = (...parts: (string | Buffer)[]) =>
  Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part, 'latin1') : part)));
const directoryWith = (record: Buffer) =>
  newDirectory(bytes('REDIS0011\xfe\0', record, '\0\x01k\x01v\xff', Buffer.alloc(8)));
const keyOf = (payload: Buffer) => bytes('\x07\x04cart', payload.subarray(1, -10));
const nested = (depth: number) => redisDocument(3, '['.repeat(depth) + ']'.repeat(depth));
const nestedCbor = (depth: number) => redisDocument(4, bytes('\x81'.repeat(depth - 1), '\x80'));
const DOCUMENT = '1 JSON document (over 16 MiB or 128 levels: "cart")';

it.each([
  ['a long document', DOCUMENT, () => keyOf(redisDocument(3, `"${' '.repeat(LIMIT - 1)}"`))],
  ['a long document in CBOR', DOCUMENT, () => keyOf(redisDocument(4, bytes('\x7a\x01\0\0\0', 'x'.repeat(LIMIT))))],
  ['a deep document', DOCUMENT, () => keyOf(nested(129))],
  ['a deep document in CBOR', DOCUMENT, () => keyOf(nestedCbor(129))],
  [
    "Valkey's filter",
    '1 Valkey Bloom filter ("cart")',
    () => bytes('\x07\x04cart\x81', idOf('bloomfltr', 1), '\x02\x01\0'),
  ],
  [
    'a search index',
    '1 module field (such as search indexes)',
    () => bytes('\xf7\x81', idOf('ft_index0', 20), '\x02\x01\x02\x01\x05\x01i\0'),
  ],
])('%s is refused by name, or skipped', async (_, name, record) => {
  const [dir, { url, client }] = [directoryWith(record()), await start()];
  expect(await runTool('import', fileIn(dir), url)).toContain(`${name}. --skip-unknown`);
  expect(await client.call('DBSIZE')).toBe(0);
  const said = await runTool('import', fileIn(dir), url, '--skip-unknown');
  expect(said).toContain(`left out: ${name}`);
  expect(said.includes('search indexes are not copied')).toBe(name.includes('search'));
  await expect(start({ dir })).rejects.toThrow(name);
  const skipping = await start({ dir, rdbUnknownTypes: 'skip' });
  for (const one of [client, skipping.client]) expect(await one.call('KEYS', '*')).toEqual(['k']);
});

it.each([
  ['the longest document', 2, () => keyOf(redisDocument(3, ` "\\"${'['.repeat(LIMIT - 4)}" `))],
  ['the deepest document', 2, () => keyOf(nested(128))],
  ['the deepest document in CBOR', 2, () => keyOf(nestedCbor(128))],
  ['an empty search record', 1, () => bytes('\xf7\x81', idOf('ft_index0', 20), '\x02\x01\x02\0\0')],
])('%s is no obstacle', async (_, keys, record) => {
  expect(await runTool('import', fileIn(directoryWith(record())), (await start()).url)).toContain(
    `0 imported ${keys} keys`,
  );
});

it('a running source is checked for such keys before any change', async () => {
  const bulk = (word: string | Buffer) => request(word).subarray('*1\r\n'.length);
  const replies: Record<string, string | Buffer> = {
    INFO: bulk('db0:keys=3'),
    SCAN: bytes('*2\r\n', bulk('0'), request('cart', 'small', 'seen')),
    TYPE: '+ReJSON-RL\r\n',
    'TYPE seen': '+bloomfltr\r\n',
    'DUMP cart': bulk(nested(129)),
    'DUMP small': bulk(nested(1)),
    PEXPIRETIME: ':-1\r\n',
    GET: '-WRONGTYPE no string\r\n',
    PING: '+PONG\r\n',
  };
  const source = createServer((socket) => {
    const reader = new ReplyReader();
    socket
      .on('error', () => {})
      .on('data', (chunk: Buffer) => {
        for (const [name, key] of reader.add(chunk).map(plain) as [string, string][])
          socket.write(replies[`${name} ${key}`] ?? replies[name] ?? '+OK\r\n');
      });
  });
  await once(source.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void source.close());
  const [from, { url, client }] = [`redis://127.0.0.1:${(source.address() as AddressInfo).port}`, await start()];
  expect(await runTool('import', from, url)).toContain(`left out: 1 Valkey Bloom filter ("seen"), ${DOCUMENT}`);
  expect(await client.call('DBSIZE')).toBe(0);
  expect(await runTool('import', from, url, '--skip-unknown')).toMatch(/^0 /);
  expect(await client.call('KEYS', '*')).toEqual(['small']);
});
