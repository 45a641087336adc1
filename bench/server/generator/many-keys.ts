/** Runs one multi-key command in a loop, and checks each reply's type and length. */

import { Connection, type ConnectionOptions } from '../../support/connection.js';
import { bulkReplyBytes, encodeRequest, keyOf, valueText } from '../../support/requests.js';
import type { ManyKeys, Outcome } from './messages.js';
import { RunMeter } from './meter.js';
import { deferred, type Run } from './run.js';

interface Call {
  readonly bytes: Buffer;
  readonly firstByte: ConnectionOptions['firstByte'];
  readonly replyBytes: number;
}

export function runManyKeys(job: ManyKeys): Run {
  const { promise, resolve, reject } = deferred<Outcome>();
  const meter = new RunMeter();
  let stopping = false;
  const pool: Connection[] = [];
  const end = () => {
    for (const connection of pool) connection.close();
  };
  const fail = (error: Error) => {
    end();
    reject(error);
  };
  const run = async () => {
    // An untimed MSET restores the keys after each DEL.
    const calls = (job.command === 'DEL' ? (['DEL', 'MSET'] as const) : [job.command]).map((one) => callOf(job, one));
    const send = (place: number) => {
      const { bytes, replyBytes } = calls[place] as Call;
      const connection = pool[place] as Connection;
      connection.since = performance.now();
      connection.send(bytes, replyBytes);
    };
    for (const [place, { firstByte }] of calls.entries()) {
      const isLast = place === calls.length - 1;
      const onAnswered = (connection: Connection) => {
        if (place === 0) meter.record(1, performance.now() - connection.since);
        if (!isLast) return send(place + 1);
        if (!stopping) return send(0);
        end();
        return resolve(meter.end());
      };
      pool.push(await Connection.open({ port: job.port, firstByte, onAnswered, onError: fail }));
    }
    send(0);
  };
  run().catch(fail);
  return {
    outcome: promise,
    reset: () => meter.begin(),
    stop: () => {
      stopping = true;
    },
  };
}

function callOf({ keys, valueBytes }: ManyKeys, command: ManyKeys['command']): Call {
  const { count } = keys;
  const value = valueText(valueBytes);
  const all = Array.from({ length: count }, (_, i) => keyOf(keys, i));
  const args = command === 'MSET' ? all.flatMap((key) => [key, value]) : all;
  const bytes = Buffer.from(encodeRequest([command, ...args]), 'latin1');
  if (command === 'MSET') return { bytes, firstByte: '+', replyBytes: '+OK\r\n'.length };
  if (command !== 'MGET') return { bytes, firstByte: ':', replyBytes: `:${count}\r\n`.length };
  return { bytes, firstByte: '*', replyBytes: `*${count}\r\n`.length + count * bulkReplyBytes(valueBytes) };
}
