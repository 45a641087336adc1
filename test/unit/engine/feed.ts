import { CONN_AUTHENTICATED } from '../../../src/engine/layout/connection.js';
import type { Stack } from '../../support/stack.js';

export interface Outcome {
  /** Everything the client received. */
  readonly output: string;
  /** Whether the server closed the connection. */
  readonly ended: boolean;
}

/** Sends the chunks on a new connection, running the server between them, then closes it. */
export async function feed(stack: Stack, pieces: readonly Buffer[], flags = CONN_AUTHENTICATED): Promise<Outcome> {
  const client = stack.connect(flags);
  for (const piece of pieces) {
    client.send(piece);
    stack.step();
  }
  await stack.settle();
  const output = client.takeBytes().toString('latin1');
  const ended = client.socket.isEnded;
  stack.disconnect(client);
  return { output, ended };
}

/** Ways to split the input: whole, byte by byte, and in two at every offset (at some, for long input). */
export function* cuttings(bytes: Buffer): Generator<readonly Buffer[]> {
  yield [bytes];
  const stride = Math.ceil(bytes.length / 300);
  if (stride === 1) yield Array.from(bytes, (byte) => Buffer.of(byte));
  for (let at = 1; at < bytes.length; at += stride) yield [bytes.subarray(0, at), bytes.subarray(at)];
}
