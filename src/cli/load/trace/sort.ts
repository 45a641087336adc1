/** Puts a trace into the order of its times: log viewers export the newest line first, and people join several files. */
import type { TraceFormat } from '../plan/trace.js';
import { csvTime, UNIX_TIME_MIN } from './csv.js';
import { monitorTime } from './monitor.js';

/** A log has smaller steps back, because it lists requests as they end. Those keep their order. */
export const STEP_BACK_SECONDS = 1;

export interface SortedTrace {
  readonly text: string;
  /** The number that each line has in the file. */
  readonly numbers: Uint32Array;
  readonly warning: string | undefined;
}

/** Undefined if the trace keeps its order. A line without a time goes with the one before it. */
export function sortByTime(text: string, format: TraceFormat, isDemanded = false): SortedTrace | undefined {
  const lines = text.split(format.newline);
  // A last line that may be cut off has to stay the last.
  const tail = lines.at(-1) === '' || (format.kind === 'monitor' && !text.endsWith('"')) ? lines.pop() : '';
  const times = timesOf(lines, format);
  const timeAt = (at: number): number => times[at] as number;
  const isReversed =
    times.some((time, at) => time < timeAt(at - 1)) && !times.some((time, at) => time > timeAt(at - 1));
  const jump = firstStepBack(times, isDemanded ? 0 : STEP_BACK_SECONDS);
  if (!isReversed && jump < 0) return undefined;
  // Several files may each be reversed, so most steps decide the order of equal times.
  const direction = times.reduce((sum, time, at) => sum + (Math.sign(time - timeAt(at - 1)) || 0), 0);
  // Times that count from each recording's own start do not say that the recordings overlapped.
  const start = times.find((time) => time >= 0) as number;
  const restarts = start < UNIX_TIME_MIN && Math.abs(timeAt(jump) - start) < STEP_BACK_SECONDS;
  if (!isDemanded && restarts && !isReversed && direction >= 0) return undefined;
  const order = Uint32Array.from(lines.keys());
  const body = order.subarray(format.preamble);
  body.sort((a, b) => (timeAt(a) || 0) - (timeAt(b) || 0) || (direction < 0 ? b - a : a - b));
  const cause = isReversed ? 'the newest line comes first' : `the time goes back at line ${jump + 1}`;
  return {
    text: [...Array.from(order, (at) => lines[at]), tail].join(format.newline),
    numbers: order.map((at) => at + 1),
    warning: isDemanded ? undefined : `${cause}, so the lines were sorted by time: --order file keeps their order`,
  };
}

function timesOf(lines: readonly string[], format: TraceFormat): Float64Array {
  let last = Number.NaN;
  return Float64Array.from(lines, (line, at) => {
    const time = format.kind === 'csv' ? csvTime(line.replace(/\r+$/, ''), format) : monitorTime(line);
    if (at >= format.preamble && !Number.isNaN(time)) last = time;
    return last;
  });
}

function firstStepBack(times: Float64Array, tolerance: number): number {
  let latest = 0;
  return times.findIndex((time) => {
    if (time > latest) latest = time;
    return time < latest - tolerance;
  });
}
