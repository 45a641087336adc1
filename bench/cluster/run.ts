/** The result type of one measurement, and the RESP workload. */
import { lengthArgs, runLoad } from '../support/load.js';
import type { Options } from './options.js';

export interface Run {
  readonly perSecond: number;
  readonly p99Us: number | undefined;
}

export interface RedisLoad {
  readonly port: number;
  readonly pid: number;
  readonly command: 'GET' | 'SET';
  readonly pipeline: number;
}

const CONNECTIONS = 50;
const KEYS = 10_000;

export async function loadRedis({ port, pid, command, pipeline }: RedisLoad, options: Options): Promise<Run> {
  const { result } = await runLoad(
    [
      ...[`redis://127.0.0.1:${port}`, '--ratio', command === 'SET' ? '1:0' : '0:1', '-r', `${KEYS}`, '-d', '64'],
      ...['-c', `${CONNECTIONS}`, '-P', `${pipeline}`, ...lengthArgs(options)],
    ],
    pid,
  );
  return { perSecond: result.totals.throughput, p99Us: result.totals.latency.p99 };
}
