/** Options for objectives and output. */

import { UsageError } from '../../../shared/usage-error.js';
import { readObjectives } from '../../plan/objective.js';
import { flag, repeatable, single } from '../option.js';

export const OBJECTIVES = {
  objectives: repeatable(
    {
      names: ['slo'],
      argument: '<objective>',
      summary:
        "objectives, with exit code 99 if one is missed: 'p99<2ms,errors<0.1%,throughput>50k'; also mean, max, any percentile",
    },
    readObjectives,
  ),
};

export const JSON_FILE = {
  json: single({ names: ['json', 'json-out-file'], argument: '<file>', summary: 'write the result as JSON' }, readPath),
};

export const HLOG_FILE = {
  hlog: single(
    { names: ['hlog'], argument: '<file>', summary: "write each second's latencies as an HdrHistogram log" },
    readPath,
  ),
};

export const HTML_FILE = {
  html: single(
    { names: ['html'], argument: '<file>', summary: 'write a self-contained HTML report with tables and charts' },
    readPath,
  ),
};

export const BASELINE = {
  baseline: single(
    {
      names: ['baseline'],
      argument: '<file>',
      summary: 'compare with an earlier result of --json, in the same report',
    },
    readPath,
  ),
};

export const QUIET = {
  quiet: flag({ names: ['quiet'], short: 'q', summary: 'print only the summary line' }),
};

export function readPath(text: string): string {
  if (text === '') throw new UsageError('expected the name of a file');
  return text;
}
