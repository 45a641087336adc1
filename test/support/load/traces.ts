/** Reads a trace from memory as a replay would from a file. */
import { Readable } from 'node:stream';
import type { ColumnChoices, Trace } from '../../../src/cli/load/plan/trace.js';
import { formatOf } from '../../../src/cli/load/trace/format.js';
import { TraceReader } from '../../../src/cli/load/trace/reader.js';
import type { TraceRequest } from '../../../src/cli/load/trace/request.js';
import { sortByTime } from '../../../src/cli/load/trace/sort.js';
import { textOf } from '../../../src/cli/load/trace/text.js';

export interface ReadTrace {
  readonly requests: readonly TraceRequest[];
  readonly skipped: Readonly<Record<string, number>>;
  readonly failure: string | undefined;
  readonly warnings: readonly string[];
}

export function traceOf(head: string, speed?: number, choices?: ColumnChoices): Trace {
  return { file: 'trace', format: formatOf(head, choices), speed, warmupRequests: 0, fillsUnknown: false };
}

/** The bytes arrive three at a time, so that characters and line ends are split. */
export async function readTrace(
  contents: string | Buffer,
  speed?: number,
  isPiped = false,
  choices?: ColumnChoices,
): Promise<ReadTrace> {
  const bytes = Buffer.from(contents);
  const chunks = Array.from({ length: Math.ceil(bytes.length / 3) }, (_, i) => bytes.subarray(3 * i, 3 * i + 3));
  const texts: string[] = [];
  for await (const text of textOf(Readable.from(chunks))) texts.push(text);
  const trace = traceOf(texts.join(''), speed, choices);
  const reader = new TraceReader(trace, () => {});
  const sorted = isPiped ? undefined : sortByTime(texts.join(''), trace.format);
  for (const part of sorted ? [sorted] : texts.map((text) => ({ text }))) reader.receive(part);
  reader.receive({});
  const requests: TraceRequest[] = [];
  for (let request = reader.peek(); request !== undefined; request = reader.peek()) {
    requests.push(request);
    reader.take();
  }
  const warnings = reader.omissions.warnings(reader.paddedBytes);
  return { requests, skipped: Object.fromEntries(reader.omissions.skipped), failure: reader.failure, warnings };
}
