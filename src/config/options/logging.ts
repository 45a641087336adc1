/** Options for the server log. */

import { oneOf, text } from '../types/text.js';
import { effective } from './option.js';

export const LOGGING = {
  loglevel: effective(oneOf('debug', 'verbose', 'notice', 'warning', 'nothing'), {
    default: 'notice',
    summary: 'server log level: debug, verbose, notice, warning or nothing',
    live: true,
  }),
  logfile: effective(text(undefined, 'a path', '<path>'), {
    default: '',
    defaultText: 'standard output',
    summary: 'file to append the server log to',
  }),
  'log-format': effective(oneOf('redis', 'json', 'legacy'), {
    default: 'redis',
    summary: "redis: Redis's line format (legacy in Valkey); json: one object per line",
  }),
};
