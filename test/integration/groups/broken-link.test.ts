/** What HTTP reports about a forwarded write whose link breaks. */
import { expect, onTestFinished, test } from 'vitest';
import { ask, Groups, tagIn } from '../../support/groups.js';

test('a PUT that may have reached the owner has an unknown outcome', async () => {
  const cluster = await Groups.start(2, { options: { 'cluster-write-timeout': 2000 } });
  onTestFinished(() => cluster.end());
  const [asked, owner] = [await cluster.leader(0), await cluster.leader(1)];
  const url = `http://127.0.0.1:${asked.ports.http}/v1/keys/${encodeURIComponent(tagIn(1))}`;
  // This opens the link, so the next request is sent although the owner is suspended.
  expect((await fetch(url, { method: 'PUT', body: 'old' })).status).toBe(201);
  await ask(asked, 'ACL', 'SETUSER', 'writer', 'on', '>secret', '~*', '+set');
  const headers = { Authorization: `Basic ${btoa('writer:secret')}` };
  expect((await fetch(url, { method: 'PUT', body: 'old', headers })).status, 'without the right to EXISTS').toBe(403);
  owner.stop();
  const response = await fetch(url, { method: 'PUT', body: 'new' });
  expect([response.status, await response.json()]).toMatchObject([504, { code: 'UNKNOWNOUTCOME' }]);
});
