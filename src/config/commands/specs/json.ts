/** Commands on JSON documents. */
import { keyAt, keysFrom, oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';
import { container, help } from './subcommands.js';

const PER_VALUE = 'O(log N) for each value that the path visits';
const PER_BYTE = `${PER_VALUE}, and O(M) for M bytes given or returned`;

const COMMON = { group: 'json', since: '8.0.0', place: 'shard', categories: ['json'], complexity: PER_VALUE } as const;
const READS = { ...COMMON, flags: ['readonly'], keys: oneKey('RO', 'access') } as const;
const CHANGES = { ...COMMON, flags: ['write'], keys: oneKey('RW', 'access', 'update') } as const;
const GROWS = { ...CHANGES, flags: ['write', 'denyoom'], complexity: PER_BYTE } as const;
const DELETES = { ...CHANGES, arity: -2, syntax: 'key [path]', keys: oneKey('RW', 'access', 'delete') } as const;
const INSPECTS = { ...READS, arity: -2, syntax: 'key [path]' } as const;

// biome-ignore format: a table
export const JSON_COMMANDS: readonly CommandSpec[] = [
  {
    ...GROWS, name: 'json.set', arity: -4, summary: 'Stores a JSON document, or sets the values at a path in it.',
    syntax: 'key path value [condition: NX | XX] [FPHA (precision: BF16 | FP16 | FP32 | FP64)]',
  },
  {
    ...READS, name: 'json.get', arity: -2, summary: 'Returns the values at paths as JSON.', complexity: PER_BYTE,
    syntax: 'key [INDENT indent] [NEWLINE newline] [SPACE space] [path...]',
  },
  {
    ...READS, name: 'json.mget', arity: -3, summary: 'Returns the values at a path in several documents.',
    complexity: PER_BYTE, syntax: 'key... path', splitByGroup: 'array',
    keys: [{ ...keysFrom(1, 'RO', 'access'), last: -2 }],
  },
  {
    ...GROWS, name: 'json.mset', arity: -4, summary: 'Sets values in several documents, all or none.',
    syntax: '(triplet: key path value)...', keys: [{ ...keysFrom(1, 'RW', 'access', 'update'), step: 3 }],
    splitByGroup: 'ok',
  },
  {
    ...GROWS, name: 'json.merge', arity: -4, summary: 'Applies a JSON merge patch to the values at a path.',
    syntax: 'key path value',
  },
  { ...DELETES, name: 'json.del', summary: 'Deletes the values at a path.' },
  { ...DELETES, name: 'json.forget', summary: 'Deletes the values at a path, like JSON.DEL.' },
  { ...DELETES, name: 'json.clear', summary: 'Empties the arrays and objects at a path, and sets the numbers to 0.' },
  { ...INSPECTS, name: 'json.type', summary: 'Returns the types of the values at a path.' },
  { ...CHANGES, name: 'json.toggle', arity: 3, summary: 'Inverts the booleans at a path.', syntax: 'key path' },
  {
    ...CHANGES, name: 'json.numincrby', arity: 4, summary: 'Adds to the numbers at a path.',
    syntax: 'key path value:double',
  },
  {
    ...CHANGES, name: 'json.nummultby', arity: 4, summary: 'Multiplies the numbers at a path.',
    syntax: 'key path value:double',
  },
  { ...INSPECTS, name: 'json.strlen', summary: 'Returns the lengths of the strings at a path, in bytes.' },
  { ...GROWS, name: 'json.strappend', arity: -3, summary: 'Appends to the strings at a path.', syntax: 'key [path] value' },
  { ...INSPECTS, name: 'json.objkeys', summary: 'Returns the names in the objects at a path.', complexity: PER_BYTE },
  { ...INSPECTS, name: 'json.objlen', summary: 'Returns the number of members of the objects at a path.' },
  {
    ...GROWS, name: 'json.arrappend', arity: -4, summary: 'Appends values to the arrays at a path.',
    syntax: 'key path value...',
  },
  {
    ...READS, name: 'json.arrindex', arity: -4, summary: 'Returns the first index of a value in the arrays at a path.',
    complexity: 'O(N), N being the size of the arrays', syntax: 'key path value [range: start:integer [stop:integer]]',
  },
  {
    ...GROWS, name: 'json.arrinsert', arity: -5, summary: 'Inserts values into the arrays at a path.',
    syntax: 'key path index:integer value...',
  },
  { ...INSPECTS, name: 'json.arrlen', summary: 'Returns the lengths of the arrays at a path.' },
  {
    ...DELETES, name: 'json.arrpop', summary: 'Removes and returns an element of the arrays at a path.',
    syntax: 'key [place: path [index:integer]]',
  },
  {
    ...DELETES, name: 'json.arrtrim', arity: 5, summary: 'Keeps only a range of the arrays at a path.',
    syntax: 'key path start:integer stop:integer',
  },
  {
    ...INSPECTS, name: 'json.resp', summary: 'Returns the values at a path as nested replies.', complexity: PER_BYTE,
  },
  container('json.debug', 'json', '8.0.0', 'the memory of JSON documents', [
    {
      ...INSPECTS, name: 'memory', arity: -3, summary: 'Returns the sizes of the values at a path, in bytes.',
      complexity: 'O(N), N being their size', keys: [keyAt(2, 'RO', 'access')],
    },
    help('8.0.0', 'json'),
  ]),
];
