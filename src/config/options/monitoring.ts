/** Options for the slow log, COMMANDLOG, latency monitoring and keyspace notifications. */

import { keyspaceEvents } from '../types/keyspace-events.js';
import { integer, LONG_MAX } from '../types/number.js';
import { percentiles } from '../types/percentiles.js';
import { boolean } from '../types/text.js';
import { effective } from './option.js';

export const MONITORING = {
  'slowlog-log-slower-than': effective(integer(-1, LONG_MAX), {
    default: 10000,
    summary: 'minimum execution time for SLOWLOG to record a command; -1: off',
    unit: 'microseconds',
    live: true,
    alias: 'commandlog-execution-slower-than',
  }),
  'slowlog-max-len': effective(integer(0, LONG_MAX), {
    default: 128,
    summary: 'commands that SLOWLOG keeps',
    unit: 'n',
    live: true,
    alias: 'commandlog-slow-execution-max-len',
  }),
  'commandlog-request-larger-than': effective(integer(-1, LONG_MAX), {
    default: 1048576,
    summary: 'minimum size of a request for COMMANDLOG to record its command; -1: off',
    unit: 'bytes',
    live: true,
  }),
  'commandlog-large-request-max-len': effective(integer(0, LONG_MAX), {
    default: 128,
    summary: 'commands with a large request that COMMANDLOG keeps',
    unit: 'n',
    live: true,
  }),
  'commandlog-reply-larger-than': effective(integer(-1, LONG_MAX), {
    default: 1048576,
    summary: 'minimum size of a reply for COMMANDLOG to record its command; -1: off',
    unit: 'bytes',
    live: true,
  }),
  'commandlog-large-reply-max-len': effective(integer(0, LONG_MAX), {
    default: 128,
    summary: 'commands with a large reply that COMMANDLOG keeps',
    unit: 'n',
    live: true,
  }),
  'latency-monitor-threshold': effective(integer(0, LONG_MAX), {
    default: 0,
    summary: 'minimum duration for LATENCY to record an event; 0: off',
    unit: 'milliseconds',
    live: true,
  }),
  'notify-keyspace-events': effective(keyspaceEvents(), {
    default: '',
    summary:
      'keyspace notifications to publish: K and E select the channels for keys, S T I V those for the fields of ' +
      'hashes; g $ l s h z t x e d m n o c or A select the events',
    live: true,
  }),
  'latency-tracking': effective(boolean(), {
    default: true,
    summary: 'keep a histogram of latencies for every command',
    live: true,
  }),
  'latency-tracking-info-percentiles': effective(percentiles(), {
    default: [50, 99, 99.9],
    summary: 'percentiles that INFO latencystats shows',
    live: true,
  }),
};
