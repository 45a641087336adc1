/**
 * The engine batches pipelined PUBLISH commands. However they are interleaved with other commands or split across
 * reads, every subscriber gets each message once and in order, and replies stay in order.
 */

import { expect, it } from 'vitest';
import { useEmbeddedServer } from '../support/embedded-server.js';
import { Random } from '../support/random.js';
import { plain, type RawClient, request } from '../support/raw-client.js';
import { SEED } from '../support/seed.js';

const { open } = useEmbeddedServer({ shards: 2 });

interface Step {
  readonly bytes: Buffer;
  readonly reply: unknown;
  readonly message?: readonly [channel: string, payload: string];
}

/** `receivers` is the expected reply to each PUBLISH that has subscribers. */
function makeSteps(random: Random, count: number, receivers: number): Step[] {
  return Array.from({ length: count }, (_, i): Step => {
    const kind = random.below(12);
    if (kind === 0) return { bytes: request('SET', `k${i}`, i), reply: 'OK' };
    if (kind === 1) return { bytes: request('GET', 'none'), reply: null };
    if (kind === 2) return { bytes: request('ECHO', i), reply: String(i) };
    if (kind === 3) return { bytes: request('PUBLISH', 'nobody', i), reply: 0 };
    if (kind === 4) return { bytes: request('PUBLISH', 'news'), reply: expect.stringMatching(/wrong number/) };
    const channel = kind === 5 ? 'newt' : 'news';
    const payload = `${i}:${'x'.repeat(random.below(random.below(20) === 0 ? 40_000 : 200))}`;
    const bytes = kind === 6 ? Buffer.from(`PUBLISH ${channel} ${payload}\r\n`) : request('PUBLISH', channel, payload);
    return { bytes, reply: receivers, message: [channel, payload] };
  });
}

/** Sends randomly sized chunks, with occasional pauses. */
async function sendCut(client: RawClient, random: Random, bytes: Buffer): Promise<void> {
  for (let at = 0; at < bytes.length;) {
    const end = at + 1 + random.below(random.below(3) === 0 ? 60 : 8000);
    client.send(bytes.subarray(at, end));
    at = end;
    if (random.below(3) === 0) await new Promise((resolve) => setImmediate(resolve));
  }
}

it.each([
  ['subscribers of both protocols', false],
  ['one of them by a pattern', true],
])('delivers each message once and in order: %s', async (_, hasPattern) => {
  const random = new Random(SEED);
  const [second, third, publisher] = [await open(), await open(), await open()];
  await third.call('HELLO', 3);
  const names = hasPattern ? ['PSUBSCRIBE', 'new?'] : ['SUBSCRIBE', 'news', 'newt'];
  for (const client of [second, third])
    client.send(request(...(client === second ? names : ['SUBSCRIBE', 'news', 'newt'])));
  await second.replies(names.length - 1);
  await third.replies(2);
  const steps = makeSteps(random, 1500, 2);
  await sendCut(publisher, random, Buffer.concat(steps.map(({ bytes }) => bytes)));
  const replies = (await publisher.replies(steps.length)).map(plain);
  expect(replies, `SEED=${SEED}`).toEqual(steps.map(({ reply }) => reply));
  const messages = steps.flatMap(({ message }) => (message === undefined ? [] : [message]));
  const heard = (await third.replies(messages.length)).map(plain);
  expect(heard, `SEED=${SEED}`).toEqual(messages.map((message) => ['message', ...message]));
  const seen = (await second.replies(messages.length)).map(plain);
  const head = hasPattern ? ['pmessage', 'new?'] : ['message'];
  expect(seen, `SEED=${SEED}`).toEqual(messages.map((message) => [...head, ...message]));
});

it('counts each PUBLISH and honors CLIENT REPLY', async () => {
  const [listener, publisher] = [await open(), await open()];
  await listener.call('SUBSCRIBE', 'c');
  const calls = async () =>
    Number(/cmdstat_publish:calls=(\d+)/.exec(String(await publisher.call('INFO', 'commandstats')))?.[1] ?? 0);
  const before = await calls();
  publisher.send(Buffer.concat(Array.from({ length: 50 }, (_, i) => request('PUBLISH', 'c', i))));
  expect((await publisher.replies(50)).map(plain)).toEqual(new Array(50).fill(1));
  expect(await calls()).toBe(before + 50);
  const quiet = Array.from({ length: 20 }, (_, i) => request('PUBLISH', 'c', i));
  publisher.send(Buffer.concat([request('CLIENT', 'REPLY', 'OFF'), ...quiet, request('CLIENT', 'REPLY', 'ON')]));
  expect(plain(await publisher.reply())).toBe('OK');
  const skipped = [request('CLIENT', 'REPLY', 'SKIP'), request('PUBLISH', 'c', 'a'), request('PUBLISH', 'c', 'b')];
  publisher.send(Buffer.concat(skipped));
  expect(plain(await publisher.reply())).toBe(1);
  expect(await listener.replies(72)).toHaveLength(72);
});
