/** The tools end with exit code 0 only if nothing is missing that no flag has asked to leave out. */
import { existsSync, rmSync } from 'node:fs';
import { createServer } from 'ringshard';
import { expect, it } from 'vitest';
import { FileSource } from '../../../src/cli/transfer/file-source.js';
import { Omissions } from '../../../src/cli/transfer/omissions.js';
import { newCodec } from '../../../src/cli/transfer/source.js';
import { library } from '../../support/functions.js';
import { RawClient } from '../../support/raw-client.js';
import { fileIn, runTool, useSavingServers } from '../../support/saving-servers.js';

const SMALL_CACHE = { maxmemory: '16mb', maxmemoryPolicy: 'allkeys-lru', maxmemoryCompression: false } as const;

const { newDirectory, start } = useSavingServers();

it('import and restore fail if the destination evicts', async () => {
  const [from, to, backup] = [await start(), await start(SMALL_CACHE), newDirectory()];
  for (let i = 0; i < 250; i++) await from.client.call('SETRANGE', i, 100_000, 'x');
  await runTool('backup', from.url, backup);
  for (const [name, ...args] of [
    ['import', from.url, to.url],
    ['restore', backup, to.url, '--replace'],
  ] as const) {
    expect(await runTool(name, ...args)).toMatch(/^1 .*the destination has evicted keys.*--skip-evicted/);
    expect(await runTool(name, ...args, '--skip-evicted')).toMatch(/^0 \w+ 250 keys/);
  }
});

it('import fails before any change if it cannot count evictions', async () => {
  const [from, to] = [await start(), await start()];
  await from.client.call('SET', 'k', 'v');
  await to.client.call('ACL', 'SETUSER', 'default', '-info');
  expect(await runTool('import', from.url, to.url)).toMatch(/^1 .*cannot be counted.*NOPERM/);
  expect(await to.client.call('DBSIZE')).toBe(0);
});

it.each([
  ['-function', 'any functions'],
  ['-ft._list', 'any search indexes'],
  ['-cache.entry', 'any stale periods'],
])('import and export fail for a source user with %s', async (rule, what) => {
  const [from, to, file] = [await start(), await start(), fileIn(newDirectory())];
  await from.client.call('SET', 'k', 'v');
  await from.client.call('FUNCTION', 'LOAD', library('one', 'return 1'));
  await from.client.call('ACL', 'SETUSER', 'default', rule);
  for (const [name, target] of [
    ['export', file],
    ['import', to.url],
  ] as const) {
    expect(await runTool(name, from.url, target)).toMatch(new RegExp(`^1 .*${what}.*--skip-unknown`));
    expect(existsSync(file)).toBe(name === 'import');
    expect(await runTool(name, from.url, target, '--skip-unknown')).toMatch(new RegExp(`^0 .*left out: ${what}`));
  }
});

it('a key that is only leased is not missing', async () => {
  const [from, to] = [await start(), await start()];
  await from.client.call('CACHE.LEASE', 'k', 600_000);
  expect(await runTool('import', from.url, to.url)).toMatch(/^0 .*left out: 1 key \(with a lease/);
});

it("an embedded server's close() rejects if its save fails", async () => {
  const dir = newDirectory();
  const server = await createServer({ dir, save: '3600 1' });
  await server.client().set('k', 'v');
  rmSync(dir, { recursive: true });
  await expect(server.close()).rejects.toThrow('the data was not saved');
});

it('an import that is cut off at any request leaves no collection without its expiry', async () => {
  const [from, to, file] = [await start(), await start(), fileIn(newDirectory())];
  await from.client.call('SADD', 'set', 'a', 'b');
  await from.client.call('EXPIRE', 'set', 3600);
  await from.client.call('HSETEX', 'hash', 'EX', 3600, 'FIELDS', 1, 'code', 4711);
  await runTool('export', from.url, file);
  const target = {
    hasTags: true,
    hasMarks: true,
    hasJson: true,
    hasTransactions: true,
    omissions: new Omissions(false),
  };
  const sent = [...new FileSource(file, newCodec()).requests(target)].map(({ bytes }) => Buffer.from(bytes).toString());
  const requests = sent.join('').split(/(?=\*\d+\r\n)/);
  const seen = new Set<string>();
  for (let count = 1; count <= requests.length; count++) {
    const cutOff = await RawClient.open(to.server.port);
    cutOff.send(Buffer.from(requests.slice(0, count).join('')));
    await cutOff.replies(count);
    cutOff.close();
    const [field] = (await to.client.call('HTTL', 'hash', 'FIELDS', 1, 'code')) as number[];
    for (const ttl of [await to.client.call('TTL', 'set'), field]) seen.add(Number(ttl) > 0 ? 'expires' : `${ttl}`);
  }
  expect(seen).toEqual(new Set(['-2', 'expires']));
  expect(await runTool('import', file, to.url)).toMatch(/^0 imported 2 keys/);
  await to.client.call('ACL', 'SETUSER', 'default', '-multi');
  expect(await runTool('import', file, to.url)).toMatch(/^0 imported 2 keys/);
});
