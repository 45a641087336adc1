/** What bench:protocols needs to know of a protocol, and the load that most of them share. */
import { isBounded, lengthArgs, runLoad } from '../support/load.js';
import type { Measurement } from '../support/rounds.js';
import type { RunningServer, ServerCommand } from '../support/servers.js';
import type { Options } from './options.js';

export const CONNECTIONS = 50;
export const VALUE_BYTES = 64;

export interface Protocol {
  /** Each serves the protocol on `{port}`. */
  readonly commands: readonly ServerCommand[];
  readonly cases: readonly { readonly name: string; readonly run: (server: RunningServer) => Promise<Measurement> }[];
}

/** `args` are further options of `ringshard load`. */
export async function load(
  { port, pid }: RunningServer,
  scheme: string,
  args: readonly string[],
  options: Options,
): Promise<Measurement> {
  const shape = ['-c', `${CONNECTIONS}`, '-r', `${options.keys}`, '-d', `${VALUE_BYTES}`, '--timeout', '5s'];
  const { result, serverCpuUs } = await runLoad(
    [`${scheme}://127.0.0.1:${port}`, ...shape, ...lengthArgs(options), ...args],
    pid,
  );
  return { perSecond: result.totals.throughput, cpuUs: serverCpuUs, isBounded: isBounded(result) };
}
