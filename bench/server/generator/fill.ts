/** Writes every key once. */

import { type Connection, openConnections } from '../../support/connection.js';
import { Pipeline, valueText } from '../../support/requests.js';
import type { Fill, Outcome } from './messages.js';
import { RunMeter } from './meter.js';
import { deferred, noop, type Run } from './run.js';

const CONNECTIONS = 4;
const DEPTH = 50;
const OK_BYTES = '+OK\r\n'.length;

export function runFill(job: Fill): Run {
  const { promise, resolve, reject } = deferred<Outcome>();
  fill(job, resolve, reject).catch(reject);
  return { outcome: promise, reset: noop, stop: noop };
}

async function fill(job: Fill, resolve: (outcome: Outcome) => void, reject: (error: Error) => void): Promise<void> {
  const { port, keys, valueBytes, options } = job;
  const pipelines = new Map<Connection, Pipeline>();
  const meter = new RunMeter();
  let next = 0;
  let answered = 0;
  const sent = new Map<Connection, number>();
  const close = () => {
    for (const connection of pool) connection.close();
  };
  const send = (connection: Connection) => {
    const pipeline = pipelines.get(connection) as Pipeline;
    const depth = Math.min(DEPTH, keys.count - next);
    if (depth === 0) return;
    for (let i = 0; i < depth; i++) pipeline.setKey(i, next++);
    sent.set(connection, depth);
    connection.send(pipeline.first(depth), OK_BYTES * depth);
  };
  const pool = await openConnections(CONNECTIONS, {
    port,
    firstByte: '+',
    onAnswered: (connection) => {
      answered += sent.get(connection) as number;
      meter.count(sent.get(connection) as number);
      send(connection);
      if (answered < keys.count) return;
      close();
      resolve(meter.end());
    },
    onError: (error) => {
      close();
      reject(error);
    },
  });
  meter.begin();
  for (const connection of pool) {
    pipelines.set(connection, new Pipeline('SET', keys, [valueText(valueBytes), ...options], DEPTH));
    send(connection);
  }
}
