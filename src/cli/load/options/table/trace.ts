/** Options for the replay of a trace. */
import { UsageError } from '../../../shared/usage-error.js';
import { readCount, readDecimal } from '../../plan/quantity.js';
import { single } from '../option.js';
import { readPath } from './output.js';

export const TRACE = {
  trace: single(
    {
      names: ['trace'],
      argument: '<file>',
      summary:
        "replay MONITOR's output, or CSV with Twitter's columns or named ones (time, key, size, operation, ttl), plain or gzipped, to its end; - is standard input",
    },
    readPath,
  ),
  speed: single(
    {
      names: ['speed'],
      argument: '<factor|max>',
      summary: 'a multiple of the recorded pace, which also divides the TTLs, or max for as fast as possible',
      default: '1; max if the trace has no times',
    },
    readSpeed,
  ),
  warmupRequests: single(
    {
      names: ['warmup-requests'],
      argument: '<n>',
      summary: 'replay this many requests first, as fast as possible and unmeasured',
      default: '0',
    },
    (text) => readCount(text, 0, 1e12),
  ),
};

function readSpeed(text: string): number | 'max' {
  if (text.toLowerCase() === 'max') return 'max';
  const speed = readDecimal(text.replace(/x$/i, '')) ?? 0;
  if (speed < 0.001 || speed > 1e6) throw new UsageError('expected max, or a factor such as 0.5 or 10');
  return speed;
}
