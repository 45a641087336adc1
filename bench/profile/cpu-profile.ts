/** Reads the per-thread files of `node --cpu-prof` and sums each function's self time. */
import { readdirSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** A function's location. Lines and columns are 0-based. */
interface CallFrame {
  readonly functionName: string;
  readonly url: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
}

/** The fields of a .cpuprofile that are used here. */
interface Profile {
  readonly nodes: readonly {
    readonly id: number;
    readonly callFrame: CallFrame;
  }[];
  readonly samples: readonly number[];
  /** Microseconds between two samples. */
  readonly timeDeltas: readonly number[];
}

interface SelfTime {
  readonly name: string;
  /** File and line; empty for native code. */
  readonly place: string;
  readonly ms: number;
}

export interface ThreadProfile {
  /** 0 is the main thread, the acceptor. */
  readonly thread: number;
  readonly busyMs: number;
  /** Time waiting in the event loop or on a doorbell. */
  readonly idleMs: number;
  /** Sorted by self time, descending. */
  readonly functions: readonly SelfTime[];
}

const FILE = /^CPU\.\d+\.\d+\.\d+\.(\d+)\.\d+\.cpuprofile$/;
/** V8's pseudo-function for idle time. */
const IDLE = '(idle)';
const DOORBELL = 'rings/doorbell.ts:';

export function readProfiles(directory: string): ThreadProfile[] {
  const threads: ThreadProfile[] = [];
  for (const file of readdirSync(directory)) {
    const thread = FILE.exec(file)?.[1];
    if (thread === undefined) continue;
    const profile = JSON.parse(readFileSync(join(directory, file), 'utf8')) as Profile;
    threads.push(summarise(Number(thread), profile));
  }
  return threads.sort((a, b) => a.thread - b.thread);
}

function summarise(thread: number, { nodes, samples, timeDeltas }: Profile): ThreadProfile {
  const frames = new Map(nodes.map(({ id, callFrame }) => [id, callFrame]));
  const times = new Map<string, { -readonly [K in keyof SelfTime]: SelfTime[K] }>();
  let idleMs = 0;
  let busyMs = 0;
  for (const [i, id] of samples.entries()) {
    const frame = frames.get(id);
    // A sample stands for the time until the next one.
    const ms = (timeDeltas[i + 1] ?? 0) / 1000;
    if (frame === undefined) continue;
    const place = placeOf(frame);
    if (frame.functionName === IDLE || (frame.functionName === 'wait' && place.startsWith(DOORBELL))) {
      idleMs += ms;
      continue;
    }
    busyMs += ms;
    const name = nameOf(frame);
    const key = `${name} ${place}`;
    const time = times.get(key) ?? { name, place, ms: 0 };
    time.ms += ms;
    times.set(key, time);
  }
  return { thread, busyMs, idleMs, functions: [...times.values()].sort((a, b) => b.ms - a.ms) };
}

function nameOf({ functionName }: CallFrame): string {
  return functionName === '' ? '(anonymous)' : functionName.replace('src/engine/', '');
}

/** Returns the last two path segments and the line, source-mapped if possible. */
function placeOf({ url, lineNumber, columnNumber }: CallFrame): string {
  if (url === '') return '';
  if (url.startsWith('wasm:')) return 'engine';
  if (url.startsWith('node:')) return `${url}:${lineNumber + 1}`;
  const origin = sourceMapOf(url)?.findEntry(lineNumber, columnNumber);
  const [file, line] =
    origin !== undefined && 'originalSource' in origin
      ? [origin.originalSource, origin.originalLine]
      : [url, lineNumber];
  return `${file.split('/').slice(-2).join('/')}:${line + 1}`;
}

const sourceMaps = new Map<string, SourceMap | undefined>();

function sourceMapOf(url: string): SourceMap | undefined {
  if (!sourceMaps.has(url)) sourceMaps.set(url, readSourceMap(url));
  return sourceMaps.get(url);
}

function readSourceMap(url: string): SourceMap | undefined {
  try {
    return new SourceMap(JSON.parse(readFileSync(fileURLToPath(`${url}.map`), 'utf8')));
  } catch {
    // Not every file has a source map.
    return undefined;
  }
}
