/** What bench:protocols needs to know of a protocol, and the load that most of them share. */
import { join } from 'node:path';
import { FLOOR } from '../support/contestants.js';
import { isBounded, lengthArgs, runLoad } from '../support/load.js';
import type { Measurement } from '../support/rounds.js';
import type { RunningServer, ServerCommand } from '../support/servers.js';
import type { Options } from './options.js';

export const CONNECTIONS = 50;
export const VALUE_BYTES = 64;
export const VALUE = 'x'.repeat(VALUE_BYTES);

export const FLOOR_COMMAND: ServerCommand = {
  name: FLOOR,
  file: process.execPath,
  args: [join(import.meta.dirname, 'floor.mjs'), '{port}', VALUE],
};

export interface Protocol {
  /** Each serves the protocol on `{port}`. */
  readonly commands: readonly ServerCommand[];
  /** Starts a further server, which takes more than a command. */
  readonly startPeer?: (() => Promise<RunningServer>) | undefined;
  readonly cases: readonly { readonly name: string; readonly run: (server: RunningServer) => Promise<Measurement> }[];
}

/** `args` are further options of `ringshard load`. Every read must hit, or with `isMissing` miss. */
export async function load(
  { port, pid, pids }: RunningServer,
  scheme: string,
  args: readonly string[],
  options: Options,
  { path = '', isMissing = false } = {},
): Promise<Measurement> {
  const shape = ['-c', `${CONNECTIONS}`, '-r', `${options.keys}`, '-d', `${VALUE_BYTES}`, '--timeout', '5s'];
  const { result, serverCpuUs } = await runLoad(
    [`${scheme}://127.0.0.1:${port}${path}`, ...shape, ...lengthArgs(options), ...args],
    pids ?? pid,
  );
  const { hits, misses } = result.totals;
  if ((isMissing ? hits : misses) !== 0) throw new Error(`unexpected replies: ${hits} hits and ${misses} misses`);
  return { perSecond: result.totals.throughput, cpuUs: serverCpuUs, isBounded: isBounded(result) };
}
