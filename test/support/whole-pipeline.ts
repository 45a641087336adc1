/** Behaves like a blocking client, which writes its whole pipeline before it reads. */
import { expect } from 'vitest';
import { type RawClient, request } from './raw-client.js';

/** Requests and replies have 40 MB each, which is more than the kernel buffers. */
export async function expectWholePipeline(client: RawClient): Promise<void> {
  const values = Array.from({ length: 4000 }, (_, i) => `${i}`.padEnd(10_000, '.'));
  const requests = values.flatMap((value, i) => [request('SET', `k${i % 50}`, value), request('GET', `k${i % 50}`)]);
  client.socket.pause();
  await new Promise((resolve) => client.socket.write(Buffer.concat(requests), resolve));
  client.socket.resume();
  const replies = await client.replies(requests.length);
  expect(replies.findIndex((reply, i) => String(reply) !== (i % 2 === 0 ? 'OK' : values[i >> 1]))).toBe(-1);
}
