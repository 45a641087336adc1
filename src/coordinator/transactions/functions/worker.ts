/** The library thread: answers the messages of inspector.ts in order. */
import { parentPort } from 'node:worker_threads';
import { type Inspected, type Inspection, inspect, type LogLine } from './inspect.js';

export type Report = Inspection & { readonly lines: readonly (readonly [level: number, text: string])[] };

/** Bounds on the output of `redis.log`, which the main thread writes in one step. */
const LINES_MAX = 100;
const LINE_BYTES = 1024;

parentPort?.on('message', (input: Inspected) => {
  const lines: [number, string][] = [];
  const log: LogLine = (level, text) => {
    if (lines.length < LINES_MAX) lines.push([level, text.slice(0, LINE_BYTES)]);
  };
  parentPort?.postMessage({ ...inspect(input, log), lines } satisfies Report);
});
