/** Runs redis-benchmark, parses its report, and measures its CPU time and the server's. */

import { outputOf } from '../../test/support/child.js';
import { cpuSeconds, endedChildrenCpuSeconds } from './process-stats.js';

const PROGRAM = 'redis-benchmark';
const LIMIT_MS = 60_000;

export interface RedisBenchmarkRun {
  readonly port: number;
  /** The server's pid. */
  readonly pid: number;
  readonly command: 'GET' | 'SET';
  readonly keys: number;
  readonly valueBytes: number;
  readonly connections: number;
  readonly pipeline: number;
  readonly requests: number;
  /** Path of the CA certificate. Enables TLS. */
  readonly tlsAuthority?: string;
}

interface RedisBenchmarkReport {
  readonly requests: number;
  readonly requestsPerSecond: number;
}

export interface RedisBenchmarkOutcome extends RedisBenchmarkReport {
  readonly serverCpuSeconds: number | undefined;
  /** redis-benchmark's CPU time, if available. */
  readonly ownCpuSeconds: number | undefined;
}

export async function runRedisBenchmark(run: RedisBenchmarkRun): Promise<RedisBenchmarkOutcome> {
  const { port, pid, command, keys, valueBytes, connections, pipeline, requests } = run;
  const options = {
    p: port,
    t: command.toLowerCase(),
    r: keys,
    d: valueBytes,
    c: connections,
    P: pipeline,
    n: requests,
  };
  const tls = run.tlsAuthority === undefined ? [] : ['--tls', '--cacert', run.tlsAuthority];
  const args = [...Object.entries(options).flatMap(([name, value]) => [`-${name}`, String(value)]), ...tls];
  const serverCpu = cpuSeconds(pid);
  const ownCpu = endedChildrenCpuSeconds();
  const report = parseReport(await outputOf(PROGRAM, args, LIMIT_MS));
  if (report.requests !== requests) throw new Error(`redis-benchmark did ${report.requests} of ${requests} requests`);
  return {
    ...report,
    serverCpuSeconds: since(serverCpu, cpuSeconds(pid)),
    ownCpuSeconds: since(ownCpu, endedChildrenCpuSeconds()),
  };
}

function since(before: number | undefined, after: number | undefined): number | undefined {
  return before === undefined || after === undefined ? undefined : after - before;
}

/** Parses the text report. */
export function parseReport(text: string): RedisBenchmarkReport {
  const number = (pattern: RegExp, what: string) => {
    const found = Number(pattern.exec(text)?.[1]);
    if (!Number.isFinite(found)) throw new Error(`redis-benchmark's report has no ${what}: ${text.slice(-300)}`);
    return found;
  };
  return {
    requests: number(/(\d+) requests completed in/, 'number of requests'),
    requestsPerSecond: number(/throughput summary: ([\d.]+) requests per second/, 'throughput'),
  };
}
