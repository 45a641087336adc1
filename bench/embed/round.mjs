/** One round of bench:embed in its own process. Prints the results as JSON. Arguments: servers, calls. */
import { timed, timeGets } from './timing.mjs';

const [servers, calls] = process.argv.slice(2).map(Number);

const [importMs, { createServer }] = await timed(() => import('ringshard'));
const [firstReadyMs, first] = await timed(() => createServer());
const client = first.client();
const [firstReplyMs] = await timed(() => client.set('key', 'x'.repeat(64)));

const more = [];
const readyMs = [];
for (let i = 1; i < servers; i++) {
  const [ms, server] = await timed(() => createServer());
  readyMs.push(ms);
  more.push(server);
}
const replies = await Promise.all(more.map((server) => server.client().ping()));
if (replies.some((reply) => reply !== 'PONG')) throw new Error('a server does not answer');
await Promise.all(more.map((server) => server.close()));

const gets = await timeGets(client, calls);

const KEYS = 1000;
const RESTORES = 21;
await first.reset();
await Promise.all(Array.from({ length: KEYS }, (_, i) => client.set(`key:${i}`, 'x'.repeat(64))));
const snapshot = await first.snapshot();
const [restores, resets] = [[], []];
for (let i = 0; i < RESTORES; i++) {
  restores.push((await timed(() => first.restore(snapshot)))[0]);
  resets.push((await timed(() => first.reset()))[0]);
}

const [closeMs] = await timed(() => first.close());
const [nextReadyMs, resetMs, restoreMs] = [readyMs, resets, restores].map(
  (times) => times.sort((a, b) => a - b)[times.length >> 1],
);
process.stdout.write(
  JSON.stringify({ importMs, firstReadyMs, firstReplyMs, nextReadyMs, closeMs, resetMs, restoreMs, ...gets }),
);
