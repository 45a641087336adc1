/** `POST /dashboard/edit`, through which the key browser writes. test/browser/edits.test.ts has the kinds of edit. */
import { expect, it, onTestFinished } from 'vitest';
import { ask, Groups, tagIn } from '../../support/groups.js';
import { type HttpOptions, startHttpServer } from '../../support/http-server.js';
import { folderOf } from '../../support/load/folders.js';

/** Replaces a string if it has the value `old`. */
async function replace(url: string, key: string, old: string, value: string, { db = 0, login = 'default:' } = {}) {
  const check = { name: 'GETRANGE', args: ['0', '-1'].map(btoa), at: [], is: btoa(old), isNumber: false };
  const writes = [{ name: 'SET', args: [value, 'KEEPTTL'].map(btoa) }];
  const answer = await fetch(`${url}/dashboard/edit?db=${db}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', Authorization: `Basic ${btoa(login)}` },
    body: JSON.stringify({ key: btoa(key), checks: [check], writes }),
  });
  return answer.ok ? answer.json() : answer.status;
}

async function start(options: HttpOptions) {
  const http = await startHttpServer({ httpWrites: true, dir: folderOf({}), ...options });
  onTestFinished(() => http.server.close());
  return { ...http, client: http.server.client() };
}

it.each([
  [{ shards: 3 }, 0],
  [{ shards: 2, appendonly: true }, 3],
  [{ leaderlessDatabase: 15 }, 15],
])('lets one of many concurrent edits through with %o', async (options, db) => {
  const { url, json } = await start(options);
  await json('POST', `/v1/commands?db=${db}`, ['SET', 'k', 'old']);
  const outcomes = await Promise.all(Array.from({ length: 8 }, (_, i) => replace(url, 'k', 'old', `new${i}`, { db })));
  expect(outcomes.filter((outcome) => outcome.failed === 0)).toHaveLength(7);
  const winner = outcomes.findIndex((outcome) => outcome.reply === 'OK');
  expect((await json('POST', `/v1/commands?db=${db}`, ['GET', 'k'])).body).toEqual({ result: `new${winner}` });
});

it('needs the rights to its commands and its key, and none to scripts', async () => {
  const { url, client, json } = await start({});
  await client.call('MSET', 'own', 'old', 'other', 'old');
  await client.call('ACL', 'SETUSER', 'editor', 'on', '>word', '~own', '+getrange', '+set');
  await client.call('ACL', 'SETUSER', 'reader', 'on', '>word', '~*', '+@read');
  await client.call('ACL', 'SETUSER', 'writer', 'on', '>word', '%W~*', '+@all');
  expect(await replace(url, 'other', 'old', 'new', { login: 'editor:word' })).toBe(403);
  for (const login of ['reader:word', 'writer:word'])
    expect(await replace(url, 'own', 'old', 'new', { login })).toBe(403);
  expect(await replace(url, 'own', 'old', 'new', { login: 'editor:word' })).toEqual({ reply: 'OK' });
  const flush = { key: '', checks: [], writes: [{ name: 'FLUSHALL', args: [] }] };
  expect((await json('POST', '/dashboard/edit', flush)).status).toBe(400);
  for (const setting of [
    ['http-api', 'read-only'],
    ['http-api', 'read-write', 'http-writes', 'no'],
  ]) {
    await client.call('CONFIG', 'SET', ...setting);
    expect(await replace(url, 'own', 'new', 'newer')).toBe(403);
  }
  expect(await client.call('MGET', 'own', 'other')).toEqual(['new', 'old']);
});

it('reaches a key of another group', async () => {
  const cluster = await Groups.start(2, { isUnspread: true });
  onTestFinished(() => cluster.end());
  const node = await cluster.leader(0);
  await cluster.move(0, 1, [1]);
  await ask(node, 'CONFIG', 'SET', 'http-writes', 'yes');
  await ask(node, 'CACHE.SET', tagIn(1), 'old', 'MCFLAGS', '4');
  const url = `http://127.0.0.1:${node.ports.http}`;
  expect(await replace(url, tagIn(1), 'other', 'new')).toEqual({ failed: 0 });
  expect(await replace(url, tagIn(1), 'old', 'new')).toEqual({ reply: 'OK' });
  expect(await ask(node, 'CACHE.ENTRY', tagIn(1))).toEqual(['new', 4, 0, 0, []]);
});
