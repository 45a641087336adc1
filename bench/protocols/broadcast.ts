/** Publishes to one channel as fast as its subscribers can read, and counts deliveries by bytes received. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

export interface Broadcast {
  readonly port: number;
  readonly subscribers: number;
  readonly publishers: number;
  /** Requests in flight per publisher. */
  readonly pipeline: number;
  readonly payloadBytes: number;
  readonly seconds: number;
}

export interface Outcome {
  readonly seconds: number;
  readonly published: number;
  /** Total messages received by all subscribers. */
  readonly delivered: number;
}

const CHANNEL = 'broadcast';
/** Maximum average backlog per subscriber in bytes, well below the limit that disconnects one. */
const LAG_MAX = 2 * 1024 * 1024;
const READ_BYTES = 256 * 1024;

function bulk(text: string): string {
  return `$${text.length}\r\n${text}\r\n`;
}

/** The RESP encodings of the benchmark's requests and replies. */
export function textsOf(payloadBytes: number) {
  const payload = bulk('x'.repeat(payloadBytes));
  return {
    subscribe: `*2\r\n${bulk('SUBSCRIBE')}${bulk(CHANNEL)}`,
    confirmation: `*3\r\n${bulk('subscribe')}${bulk(CHANNEL)}:1\r\n`,
    publish: `*3\r\n${bulk('PUBLISH')}${bulk(CHANNEL)}${payload}`,
    message: `*3\r\n${bulk('message')}${bulk(CHANNEL)}${payload}`,
  };
}

function open(port: number, onBytes: (count: number) => void): Promise<Socket> {
  const socket = connect({
    port,
    host: '127.0.0.1',
    noDelay: true,
    onread: {
      buffer: Buffer.allocUnsafe(READ_BYTES),
      callback: (count) => {
        onBytes(count);
        return true;
      },
    },
  });
  return once(socket, 'connect').then(() => socket);
}

export async function broadcast(plan: Broadcast): Promise<Outcome> {
  const { port, subscribers, publishers, pipeline, payloadBytes, seconds } = plan;
  const texts = textsOf(payloadBytes);
  const messageBytes = texts.message.length;
  const replyBytes = `:${subscribers}\r\n`.length;
  const request = Buffer.from(texts.publish.repeat(pipeline));
  let published = 0;
  let received = -subscribers * texts.confirmation.length;
  let isOver = false;
  const waiting: (() => void)[] = [];
  let ended: () => void = () => {};
  const lag = () => published * messageBytes - received / subscribers;
  const onReceived = (count: number) => {
    received += count;
    if (waiting.length !== 0 && lag() < LAG_MAX / 2) for (const go of waiting.splice(0)) go();
    if (isOver && received === published * messageBytes * subscribers) ended();
  };
  const listeners = await Promise.all(Array.from({ length: subscribers }, () => open(port, onReceived)));
  for (const socket of listeners) socket.write(texts.subscribe);
  while (received < 0) await sleep(1);

  const senders = await Promise.all(
    Array.from({ length: publishers }, async () => {
      let owed = 0;
      const send = () => {
        if (isOver) return;
        if (lag() > LAG_MAX) {
          waiting.push(send);
          return;
        }
        published += pipeline;
        owed = pipeline * replyBytes;
        socket.write(request);
      };
      const socket = await open(port, (count) => {
        owed -= count;
        if (owed === 0) send();
      });
      return { socket, send };
    }),
  );
  const started = performance.now();
  for (const { send } of senders) send();
  await sleep(seconds * 1000);
  isOver = true;
  const all = new Promise<void>((resolve) => {
    ended = resolve;
  });
  if (received !== published * messageBytes * subscribers) await all;
  const took = (performance.now() - started) / 1000;
  for (const socket of [...listeners, ...senders.map((sender) => sender.socket)]) socket.destroy();
  return { seconds: took, published, delivered: received / messageBytes };
}
