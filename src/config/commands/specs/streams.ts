/** Commands on streams and their consumer groups. */
import { type KeySpec, keyAt, keysFrom, oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';
import { container, help } from './subcommands.js';

const SEARCH = 'O(log N)';
const EACH = 'O(log N) for each ID given';
const RETURNED = 'O(log N + M) for M entries returned';
const TRIMMED = 'O(log N). With DELREF or ACKED, that for each entry examined and each group';
const VARIES = ['nondeterministic_output'];

const POLICY = '[condition: KEEPREF | DELREF | ACKED]';
const TRIM = 'trim: (strategy: MAXLEN | MINID) [operator] threshold [LIMIT count:integer]';
const IDS = 'IDS (ids: numids:integer id...)';
const STREAMS_AND_IDS = 'STREAMS (streams: key... id...)';
const READ_OPTIONS =
  '[COUNT count:integer] [MAXCOUNT maxcount:integer] [MAXSIZE maxsize:integer] [BLOCK milliseconds:integer]';
const PRODUCER = '[idmp: IDMPAUTO pid | IDMP (idmp-with-iid: pid iid)]';

function streamKeys(access: 'RO' | 'RW'): KeySpec[] {
  return [{ ...keysFrom(1, access, 'access'), limit: 2, keyword: { word: 'streams', options: [['group', 2]] } }];
}

const ON_SHARD = { place: 'shard', categories: ['stream'] } as const;
const STREAM = { ...ON_SHARD, group: 'stream' } as const;

// biome-ignore format: a table
export const STREAMS: readonly CommandSpec[] = [
  {
    ...STREAM, name: 'xadd', arity: -5, since: '5.0.0',
    summary: 'Appends an entry to a stream, optionally trims it, and returns the ID.', complexity: TRIMMED,
    syntax: `key [NOMKSTREAM] ${POLICY} ${PRODUCER} [${TRIM}] id (data: field value)...`,
    flags: ['write', 'denyoom', 'fast'], tips: VARIES, keys: oneKey('RW', 'update'),
  },
  {
    ...STREAM, name: 'xlen', arity: 2, since: '5.0.0',
    summary: 'Returns the number of entries.', complexity: 'O(1)', syntax: 'key',
    flags: ['readonly', 'fast'], keys: oneKey('RO'),
  },
  {
    ...STREAM, name: 'xrange', arity: -4, since: '5.0.0',
    summary: 'Returns the entries between two IDs.', complexity: RETURNED,
    syntax: 'key start end [COUNT count:integer]', flags: ['readonly'], keys: oneKey('RO', 'access'),
  },
  {
    ...STREAM, name: 'xrevrange', arity: -4, since: '5.0.0',
    summary: 'Returns the entries between two IDs, newest first.', complexity: RETURNED,
    syntax: 'key end start [COUNT count:integer]', flags: ['readonly'], keys: oneKey('RO', 'access'),
  },
  {
    ...STREAM, name: 'xread', arity: -4, since: '5.0.0',
    summary: 'Returns the entries after an ID in each stream, or waits for one.', complexity: RETURNED,
    syntax: `${READ_OPTIONS} ${STREAMS_AND_IDS}`,
    flags: ['readonly', 'blocking', 'movablekeys'], keys: streamKeys('RO'),
  },
  {
    ...STREAM, name: 'xtrim', arity: -4, since: '5.0.0',
    summary: 'Removes the oldest entries.', complexity: TRIMMED, syntax: `key (${TRIM} ${POLICY})`,
    flags: ['write'], tips: VARIES, keys: oneKey('RW', 'delete'),
  },
  {
    ...STREAM, name: 'xdel', arity: -3, since: '5.0.0',
    summary: 'Removes entries and returns how many existed.', complexity: EACH, syntax: 'key id...',
    flags: ['write', 'fast'], keys: oneKey('RW', 'delete'),
  },
  {
    ...STREAM, name: 'xdelex', arity: -5, since: '8.2.0',
    summary: 'Removes entries, with a policy for those that groups still need.', complexity: EACH,
    syntax: `key ${POLICY} ${IDS}`, flags: ['write', 'fast'], keys: oneKey('RW', 'delete'),
  },
  {
    ...STREAM, name: 'xsetid', arity: -3, since: '5.0.0',
    summary: 'Sets the last ID and the counters of a stream.', complexity: SEARCH,
    syntax: 'key last-id [ENTRIESADDED entries-added:integer] [MAXDELETEDID max-deleted-id]',
    flags: ['write', 'denyoom', 'fast'], keys: oneKey('RW', 'update'),
  },
  {
    ...STREAM, name: 'xcfgset', arity: -2, since: '8.6.0',
    summary: 'Sets for how long, and how many, IDs of idempotent producers a stream remembers.', complexity: 'O(1)',
    syntax: 'key [IDMP-DURATION idmp-duration:integer] [IDMP-MAXSIZE idmp-maxsize:integer]',
    flags: ['write', 'fast'], keys: oneKey('RW', 'update'),
  },
  {
    ...STREAM, name: 'xidmprecord', arity: 5, since: '8.6.2',
    summary: 'Records that an idempotent producer has added an entry.', complexity: SEARCH,
    syntax: 'key pid iid stream-id', flags: ['write', 'denyoom', 'fast'], keys: oneKey('RW', 'update'),
  },
  {
    ...STREAM, name: 'xreadgroup', arity: -7, since: '5.0.0',
    summary: 'Delivers new or pending entries to a consumer, or waits for one.',
    complexity: 'O(log N) for each entry returned',
    syntax: `GROUP (group-block: group consumer) ${READ_OPTIONS} [CLAIM min-idle-time:integer] ` +
      `[NOACK] ${STREAMS_AND_IDS}`,
    // Redis calls the keys RO. Here that would mean that they are not written.
    flags: ['write', 'blocking', 'movablekeys'], keys: streamKeys('RW'),
  },
  {
    ...STREAM, name: 'xack', arity: -4, since: '5.0.0',
    summary: 'Acknowledges entries and returns how many were pending.', complexity: EACH, syntax: 'key group id...',
    flags: ['write', 'fast'], keys: oneKey('RW', 'update'),
  },
  {
    ...STREAM, name: 'xackdel', arity: -6, since: '8.2.0',
    summary: 'Acknowledges pending entries and removes them from the stream.', complexity: EACH,
    syntax: `key group ${POLICY} ${IDS}`, flags: ['write', 'fast'], keys: oneKey('RW', 'update', 'delete'),
  },
  {
    ...STREAM, name: 'xnack', arity: -7, since: '8.8.0',
    summary: 'Takes pending entries from their consumers, so that any other can claim them at once.', complexity: EACH,
    syntax: `key group (mode: SILENT | FAIL | FATAL) ${IDS} [RETRYCOUNT count:integer] [FORCE]`,
    flags: ['write', 'fast'], keys: oneKey('RW', 'update'),
  },
  {
    ...STREAM, name: 'xpending', arity: -3, since: '5.0.0',
    summary: 'Counts or lists the pending entries of a group.',
    complexity: 'O(log N) for each consumer or entry examined',
    syntax: 'key group [filters: [IDLE min-idle-time:integer] start end count:integer [consumer]]',
    flags: ['readonly'], tips: VARIES, keys: oneKey('RO', 'access'),
  },
  {
    ...STREAM, name: 'xclaim', arity: -6, since: '5.0.0',
    summary: 'Gives the named pending entries to a consumer if they have been idle.', complexity: EACH,
    syntax: 'key group consumer min-idle-time id... [IDLE ms:integer] [TIME unix-time-milliseconds:unix-time] ' +
      '[RETRYCOUNT count:integer] [FORCE] [JUSTID] [LASTID lastid]',
    flags: ['write', 'fast'], tips: VARIES, keys: oneKey('RW', 'update'),
  },
  {
    ...STREAM, name: 'xautoclaim', arity: -6, since: '6.2.0',
    summary: 'Scans the pending entries and gives the idle ones to a consumer.', complexity: 'O(COUNT * log N)',
    syntax: 'key group consumer min-idle-time start [COUNT count:integer] [JUSTID]',
    flags: ['write', 'fast'], tips: VARIES, keys: oneKey('RW', 'delete'),
  },
  container('xgroup', 'stream', '5.0.0', 'consumer groups', [
    {
      ...ON_SHARD, name: 'create', arity: -5, since: '5.0.0',
      summary: 'Adds a group that reads from after an ID.', complexity: SEARCH,
      syntax: 'key group id [MKSTREAM] [ENTRIESREAD entries-read:integer]',
      flags: ['write', 'denyoom'], keys: [keyAt(2, 'RW', 'insert')],
    },
    {
      ...ON_SHARD, name: 'setid', arity: -5, since: '5.0.0',
      summary: 'Moves the position of a group.', complexity: SEARCH,
      syntax: 'key group id [ENTRIESREAD entries-read:integer]', flags: ['write'], keys: [keyAt(2, 'RW', 'update')],
    },
    {
      ...ON_SHARD, name: 'destroy', arity: 4, since: '5.0.0',
      summary: 'Removes a group with its consumers and pending entries.', complexity: SEARCH, syntax: 'key group',
      flags: ['write'], keys: [keyAt(2, 'RW', 'delete')],
    },
    {
      ...ON_SHARD, name: 'createconsumer', arity: 5, since: '6.2.0',
      summary: 'Adds a consumer to a group.', complexity: SEARCH, syntax: 'key group consumer',
      flags: ['write', 'denyoom'], keys: [keyAt(2, 'RW', 'insert')],
    },
    {
      ...ON_SHARD, name: 'delconsumer', arity: 5, since: '5.0.0',
      summary: 'Removes a consumer with its pending entries, and returns their number.',
      complexity: 'O(log N) for each of its pending entries', syntax: 'key group consumer',
      flags: ['write'], keys: [keyAt(2, 'RW', 'delete')],
    },
    help('5.0.0', 'stream'),
  ]),
  container('xinfo', 'stream', '5.0.0', 'the state of streams', [
    {
      ...ON_SHARD, name: 'stream', arity: -3, since: '5.0.0',
      summary: 'Describes a stream.', complexity: 'O(log N) for each element returned',
      syntax: 'key [full-block: FULL [COUNT count:integer]]', flags: ['readonly'], keys: [keyAt(2, 'RO', 'access')],
    },
    {
      ...ON_SHARD, name: 'groups', arity: 3, since: '5.0.0',
      summary: 'Describes the groups of a stream.', complexity: 'O(log N) for each group', syntax: 'key',
      flags: ['readonly'], keys: [keyAt(2, 'RO', 'access')],
    },
    {
      ...ON_SHARD, name: 'consumers', arity: 4, since: '5.0.0',
      summary: 'Describes the consumers of a group.', complexity: 'O(log N) for each consumer', syntax: 'key group',
      flags: ['readonly'], tips: VARIES, keys: [keyAt(2, 'RO', 'access')],
    },
    help('5.0.0', 'stream'),
  ]),
];
