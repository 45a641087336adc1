/**
 * Writes an HdrHistogram log (format 1.3) for the standard tools: one line per second and operation, tagged with the
 * operation. Values are nanoseconds; Interval_Max is in milliseconds.
 */
import { HistogramLogWriter } from 'hdr-histogram-js';
import { histogramOf } from '../result/histogram.js';
import type { IntervalCells } from '../result/interval.js';

const NANOS_PER_MILLI = 1_000_000;

/** `startedAt`: ISO 8601. */
export function histogramLog(intervals: readonly IntervalCells[], startedAt: string): string {
  const lines: string[] = [];
  const writer = new HistogramLogWriter((line) => lines.push(line));
  const startMs = Date.parse(startedAt);
  const start = (startMs / 1000).toFixed(3);
  writer.outputLogFormatVersion();
  writer.outputComment('[Latencies of ringshard load in nanoseconds]');
  // The library's own StartTime output adds an empty line, at which other readers stop.
  writer.outputComment(`[StartTime: ${start} (seconds since epoch), ${startedAt}]`);
  writer.outputComment(`[BaseTime: ${start} (seconds since epoch)]`);
  writer.outputLegend();
  for (const { operation, startMs: from, endMs: to, cells } of intervals) {
    const histogram = histogramOf(cells);
    histogram.tag = tagOf(operation);
    const at = (millis: number) => (millis - startMs) / 1000;
    writer.outputIntervalHistogram(histogram, at(from), at(to), NANOS_PER_MILLI);
  }
  return lines.join('');
}

/** A tag ends at a comma or a blank. */
function tagOf(operation: string): string {
  return operation.replace(/[,\s]+/g, '_');
}
