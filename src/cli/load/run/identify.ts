/** Asks the server for its name, version and use of resources, for the report. A server need not answer. */
import { createSocket } from 'node:dgram';
import { isIPv6 } from 'node:net';
import { bytesOfText } from '../../../config/text/byte-text.js';
import { Dialer } from '../../shared/dialer.js';
import type { Target } from '../plan/target.js';
import type { ServerUsage } from '../result/result.js';
import { commandText, handshakeOf } from '../worker/handshake.js';
import { headerLines } from '../worker/wire-http.js';

const WAIT_MS = 2000;
const REPLY_MAX = 64 * 1024;
/** Request id 1, datagram 0 of 1. */
const UDP_HEADER = Buffer.from([0, 1, 0, 0, 0, 1, 0, 0]);
const INFO_END = /^-|\r\n-|\r\n\r\n$/;

interface Question {
  readonly bytes: Buffer;
  /** Matches once the reply has all that `products` needs. */
  readonly end: RegExp;
  /** Names, and patterns that find a version. The first match counts, since many servers also claim to be Redis. */
  readonly products: readonly (readonly [name: string, version: RegExp])[];
}

/** Resolves to a text such as `Redis 7.0.15`. Never rejects. */
export async function identify(target: Target, signal: AbortSignal): Promise<string | undefined> {
  if (signal.aborted) return undefined;
  const { bytes, end, products } = questionFor(target);
  const reply = await ask(target, bytes, end, signal);
  for (const [name, pattern] of products) {
    const version = pattern.exec(reply)?.[1];
    if (version !== undefined) return `${name} ${version}`.trim();
  }
  return undefined;
}

/** With the CPU time since the server's start. Undefined unless it is a single one that answers INFO. Never rejects. */
export async function usageOf(target: Target, signal: AbortSignal): Promise<ServerUsage | undefined> {
  if (signal.aborted || target.protocol !== 'redis' || target.cluster) return undefined;
  const reply = await ask(target, infoRequest(target, 'default'), INFO_END, signal);
  const field = (name: string): number => Number(new RegExp(`^${name}:([\\d.]+)`, 'm').exec(reply)?.[1]);
  const usage = {
    usedBytes: field('used_memory'),
    residentBytes: field('used_memory_rss'),
    cpuSeconds: field('used_cpu_sys') + field('used_cpu_user'),
  };
  return Object.values(usage).every(Number.isFinite) ? usage : undefined;
}

/** Resolves to what has arrived by the end of the reply, or of the wait. */
function ask(target: Target, bytes: Buffer, end: RegExp, signal: AbortSignal): Promise<string> {
  return new Promise<string>((resolve) => {
    let text = '';
    let isDone = false;
    const done = () => {
      if (isDone) return;
      isDone = true;
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      close();
      resolve(text);
    };
    const take = (data: Buffer) => {
      text += data.toString('latin1');
      if (end.test(text) || text.length > REPLY_MAX) done();
    };
    const close = (target.protocol === 'memcached-udp' ? sendDatagram : sendStream)(target, bytes, take, done);
    const timer = setTimeout(done, WAIT_MS);
    signal.addEventListener('abort', done);
  }).catch(() => '');
}

function infoRequest(target: Target, section: string): Buffer {
  const login = handshakeOf({ ...target, database: 0, resp: 2 }).bytes;
  return Buffer.concat([login, Buffer.from(commandText(['INFO', section]))]);
}

function questionFor(target: Target): Question {
  if (target.protocol === 'redis') {
    const names = ['ringshard', 'Valkey', 'Dragonfly', 'Redis'];
    return {
      bytes: infoRequest(target, 'server'),
      end: INFO_END,
      products: names.map((name) => [name, new RegExp(`^${name.toLowerCase()}_version:([!-~]{1,40})`, 'm')]),
    };
  }
  if (target.protocol === 'http') {
    const line = target.path.startsWith('/v1/keys') ? 'GET /healthz' : 'HEAD /';
    return {
      bytes: bytesOfText(`${line} HTTP/1.1\r\n${headerLines(target)}Connection: close\r\n\r\n`),
      end: line === 'HEAD /' ? /\r\n\r\n/ : /^HTTP\S+ 4.*\r\n\r\n|\}$/s,
      products: [
        ['ringshard', /"version":"([\w.+-]{1,40})".*"shardRestarts"/],
        ['', /^server: *([ -~]{1,80})/im],
      ],
    };
  }
  return {
    bytes: Buffer.from('stats\r\n'),
    end: /(END|ERROR.*)\r\n/,
    products: [
      ['ringshard', /STAT ringshard_version ([!-~]{1,40})/],
      ['memcached', /STAT version ([!-~]{1,40})/],
    ],
  };
}

/** Sends `bytes`, and returns a function that closes the socket. */
type Send = (target: Target, bytes: Buffer, take: (data: Buffer) => void, done: () => void) => () => void;

const sendStream: Send = ({ host, port, tls }, bytes, take, done) => {
  const socket = new Dialer(tls).dial({ host, port });
  socket.on('data', take).on('error', done).on('close', done).write(bytes);
  return () => socket.destroy();
};

const sendDatagram: Send = ({ host, port }, bytes, take, done) => {
  const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4');
  socket.on('message', (data) => take(data.subarray(UDP_HEADER.length))).on('error', done);
  socket.on('connect', () => socket.send([UDP_HEADER, bytes])).connect(port, host);
  return () => socket.close();
};
