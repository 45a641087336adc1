/** Runs one multi-key command in a loop, and checks each reply's type and length. */
import { bulkReplyBytes, encodeRequest, keyOf, valueText } from '../../support/requests.js';
import { Lane, type LaneOptions } from './lane.js';
import type { ManyKeys, Outcome } from './messages.js';
import { RunMeter } from './meter.js';
import { pending, type Run } from './run.js';

interface Call {
  readonly bytes: Buffer;
  readonly mark: LaneOptions['mark'];
  readonly replyBytes: number;
}

export function runManyKeys(job: ManyKeys): Run {
  const { promise, resolve, reject } = pending<Outcome>();
  const meter = new RunMeter();
  let stopping = false;
  const lanes: Lane[] = [];
  const end = () => {
    for (const lane of lanes) lane.close();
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
      const lane = lanes[place] as Lane;
      lane.since = performance.now();
      lane.send(bytes, replyBytes);
    };
    for (const [place, { mark }] of calls.entries()) {
      const isLast = place === calls.length - 1;
      const onAnswered = (lane: Lane) => {
        if (place === 0) meter.note(1, performance.now() - lane.since);
        if (!isLast) return send(place + 1);
        if (!stopping) return send(0);
        end();
        return resolve(meter.end());
      };
      lanes.push(await Lane.open({ port: job.port, mark, onAnswered, onError: fail }));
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
  if (command === 'MSET') return { bytes, mark: '+', replyBytes: '+OK\r\n'.length };
  if (command !== 'MGET') return { bytes, mark: ':', replyBytes: `:${count}\r\n`.length };
  return { bytes, mark: '*', replyBytes: `*${count}\r\n`.length + count * bulkReplyBytes(valueBytes) };
}
