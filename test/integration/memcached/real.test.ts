/** Compares replies with those of a real memcached, if installed. */

import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isInstalled } from '../../support/installed.js';
import { memcached, type RealServer } from '../../support/load/real-servers.js';
import { BINARY_CONVERSATIONS, binaryReplies } from '../../support/memcached-binary.js';
import { CONVERSATIONS } from '../../support/memcached-cases.js';
import { startMemcached } from '../../support/memcached-server.js';
import type { ServerProcess } from '../../support/server-process.js';
import { readToEnd } from '../../support/socket.js';

/** Sends the requests, half-closes, and reads until the server closes. */
async function converse(port: number, said: string | Buffer): Promise<string> {
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
  socket.end(Buffer.isBuffer(said) ? said : Buffer.from(said, 'latin1'));
  return readToEnd(socket);
}

describe.runIf(isInstalled('memcached')).each([
  { shards: 1, dispatch: 'auto' },
  { shards: 3, dispatch: 'ring' },
])('compared with memcached ($shards shards, dispatch $dispatch)', (options) => {
  let real: RealServer;
  let server: ServerProcess | undefined;
  let realPort = 0;
  let port = 0;

  beforeAll(async () => {
    real = await memcached('-t', '1');
    ({ process: server, port } = await startMemcached(options));
    realPort = (await real.start()).port;
  });

  afterAll(async () => {
    await real.stop();
    await server?.kill();
  });

  it.each(Object.entries(CONVERSATIONS))('%s', async (_, said) => {
    await Promise.all([realPort, port].map((each) => converse(each, 'flush_all\r\n')));
    expect(await converse(port, said)).toBe(await converse(realPort, said));
  });

  it.each(Object.entries(BINARY_CONVERSATIONS))('binary: %s', async (_, said) => {
    await Promise.all([realPort, port].map((each) => converse(each, 'flush_all\r\n')));
    const [ours, theirs] = [await converse(port, Buffer.concat(said)), await converse(realPort, Buffer.concat(said))];
    expect(binaryReplies(Buffer.from(ours, 'latin1'))).toEqual(binaryReplies(Buffer.from(theirs, 'latin1')));
  });
});
