/** A server that speaks every protocol, and a client for each. */

import { createServer, type EmbeddedServer } from 'ringshard';
import { freePort } from '../free-port.js';
import { IO_THREAD_OPTIONS } from '../io-threads.js';
import { RawClient } from '../raw-client.js';
import { TextClient } from '../text-client.js';
import { UdpClient } from '../udp-client.js';
import { httpSpeaker } from './http.js';
import { inProcessSpeaker } from './in-process.js';
import { binarySpeaker } from './memcached-binary.js';
import { type Carrier, metaSpeaker, textSpeaker } from './memcached-text.js';
import { redisSpeaker } from './redis.js';
import type { Speaker } from './speaker.js';

export type { Speaker } from './speaker.js';

export const PROTOCOLS = ['RESP', 'text', 'meta', 'binary', 'UDP', 'HTTP', 'in-process'] as const;
export type Protocol = (typeof PROTOCOLS)[number];

/** Longest value to send in one datagram. */
const DATAGRAM_BYTES = 1000;

export interface AllProtocols {
  readonly server: EmbeddedServer;
  readonly speakers: Readonly<Record<Protocol, Speaker>>;
  close(): Promise<void>;
}

async function overTcp(port: number): Promise<Carrier> {
  const client = await TextClient.open(port);
  const ask = (request: string) => client.ask(request);
  return { name: 'text', mostBytes: Number.POSITIVE_INFINITY, ask, close: () => client.close() };
}

async function overUdp(port: number): Promise<Carrier> {
  const client = await UdpClient.open(port);
  let requests = 0;
  const ask = (request: string) => client.ask(++requests & 0xffff, Buffer.from(request, 'latin1'));
  return { name: 'UDP', mostBytes: DATAGRAM_BYTES, ask, close: () => client.close() };
}

export async function startAllProtocols(options: Parameters<typeof createServer>[0] = {}): Promise<AllProtocols> {
  const port = await freePort();
  const server = await createServer({
    ...IO_THREAD_OPTIONS,
    memcachedPort: port,
    memcachedUdpPort: port,
    httpPort: 'any',
    ...options,
  });
  const speakers = {
    RESP: redisSpeaker(await RawClient.open(server.port)),
    text: textSpeaker(await overTcp(port)),
    meta: metaSpeaker(await overTcp(port)),
    binary: await binarySpeaker(port),
    UDP: textSpeaker(await overUdp(port)),
    HTTP: httpSpeaker(server.httpUrl as string),
    'in-process': inProcessSpeaker(server.client()),
  };
  return {
    server,
    speakers,
    async close() {
      for (const speaker of Object.values(speakers)) speaker.close();
      await server.close();
    },
  };
}
