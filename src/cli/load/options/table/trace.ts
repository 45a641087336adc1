/** Options for the replay of a trace. */
import { UsageError } from '../../../shared/usage-error.js';
import { readCount, readDecimal } from '../../plan/quantity.js';
import type { ColumnChoices } from '../../plan/trace.js';
import { listOf, oneOf, single } from '../option.js';
import { readPath } from './output.js';

const ROLES = ['key', 'time', 'size', 'operation', 'ttl', 'exptime', 'count'];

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
  columns: single(
    {
      names: ['columns'],
      argument: '<list>',
      summary: 'the columns of a CSV trace by their names, as in key=id,time=ts; size= uses none',
      default: 'recognized from the header and the first rows',
    },
    readColumns,
  ),
  order: oneOf(
    {
      names: ['order'],
      argument: '<time|file>',
      summary: 'sort the lines by their times, or keep the order of the file',
      default: 'decided by the times',
    },
    'time',
    'file',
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

function readColumns(text: string): ColumnChoices['named'] {
  const pairs = text.split(',').map((pair) => {
    const [, role = '', name = ''] = /^\s*(\w+)\s*=(.*)$/.exec(pair) ?? [];
    if (!ROLES.includes(role)) throw new UsageError(`expected pairs such as key=id, for ${listOf(ROLES)}`);
    if (role === 'key' && name.trim() === '') throw new UsageError('a trace needs a column for the key');
    return [role, name.trim()];
  });
  return Object.fromEntries(pairs);
}

function readSpeed(text: string): number | 'max' {
  if (text.toLowerCase() === 'max') return 'max';
  const speed = readDecimal(text.replace(/x$/i, '')) ?? 0;
  if (speed < 0.001 || speed > 1e6) throw new UsageError('expected max, or a factor such as 0.5 or 10');
  return speed;
}
