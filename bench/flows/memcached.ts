/** Flows in memcached's text protocol, over TCP and UDP. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect } from 'node:net';
import { expectSame, type Family, type Flow, type Input, type Worker } from './flow.js';

/** A request id, then datagram 0 of 1. */
const UDP_HEADER = Buffer.from([0, 1, 0, 0, 0, 1, 0, 0]);
/** A longer reply takes several datagrams, which the kernel may drop. */
const UDP_BYTES_MAX = 1000;
const SILENCE_MS = 10_000;

type Exchange = readonly [request: string, reply: string];

const storing = (key: string, value: string): Exchange => [
  `set ${key} 0 60 ${value.length}\r\n${value}\r\n`,
  'STORED\r\n',
];

const getting = (keys: readonly string[], value: string): Exchange => [
  `get ${keys.join(' ')}\r\n`,
  `${keys.map((key) => `VALUE ${key} 0 ${value.length}\r\n${value}\r\n`).join('')}END\r\n`,
];

async function openTcp({ target, opened }: Worker): Promise<(exchange: Exchange) => Promise<void>> {
  const socket = opened.adopt(connect(target.ports.memcached, '127.0.0.1'), (one) => void one.destroy());
  await once(socket.setNoDelay().setEncoding('latin1'), 'connect');
  socket.setTimeout(SILENCE_MS, () => socket.destroy(new Error('a reply is too short')));
  const chunks: AsyncIterator<string> = socket[Symbol.asyncIterator]();
  return async ([request, expected]) => {
    socket.write(request, 'latin1');
    let reply = '';
    while (reply.length < expected.length) reply += (await chunks.next()).value;
    expectSame(reply, expected);
  };
}

function overTcp(name: string, first: (own: string) => Exchange[], repeated: (own: string) => Exchange): Flow {
  const prepare: Flow['prepare'] = async (worker) => {
    const [send, exchange] = [await openTcp(worker), repeated(worker.own)];
    for (const one of first(worker.own)) await send(one);
    return () => send(exchange);
  };
  return { way: 'memcached', name, prepare };
}

function overUdp(name: string, value: string, repeated: (own: string) => Exchange): Flow {
  const prepare: Flow['prepare'] = async (worker) => {
    await (await openTcp(worker))(storing(worker.own, value));
    const socket = worker.opened.use(createSocket('udp4'));
    socket.connect(worker.target.ports.memcached, '127.0.0.1');
    await once(socket, 'connect');
    const [request, expected] = repeated(worker.own);
    return async () => {
      socket.send([UDP_HEADER, request]);
      const [reply] = await once(socket, 'message', { signal: AbortSignal.timeout(SILENCE_MS) });
      expectSame(reply.toString('latin1', UDP_HEADER.length), expected);
    };
  };
  return { way: 'memcached', name: `${name} over UDP`, prepare };
}

function ofValue({ value }: Input): Flow[] {
  const [set, get] = [(own: string) => storing(own, value), (own: string) => getting([own], value)];
  const udp = value.length > UDP_BYTES_MAX ? [] : [overUdp('get', value, get), overUdp('set', value, set)];
  return [overTcp('get', (own) => [set(own)], get), overTcp('set', () => [], set), ...udp];
}

function ofCount({ value, names }: Input): Flow[] {
  const keys = (own: string): string[] => names.map((name) => `${own}:${name}`);
  const stored = (own: string): Exchange[] => keys(own).map((key) => storing(key, value));
  return [overTcp('get of keys', stored, (own) => getting(keys(own), value))];
}

export const MEMCACHED_FLOWS: Family = { ofValue, ofCount };
