/** Request and response schemas, used for validation and for /openapi.json. */
import { z } from '@hono/zod-openapi';
import { RawNumber } from '../json/document.js';

export const ProblemDocument = z
  .object({
    type: z.string(),
    title: z.string(),
    status: z.int(),
    detail: z.string().openapi({ description: 'A human-readable explanation.' }),
    code: z.string().optional().openapi({ description: "First word of the command's error.", example: 'WRONGTYPE' }),
  })
  .openapi('Problem');

export const Encoding = z.enum(['utf8', 'base64']).default('utf8').openapi({
  description: 'How keys and values are written in JSON. Bytes that are not valid UTF-8 need base64.',
});
export const ValueType = z.enum(['string', 'hash', 'set', 'list', 'zset', 'stream', 'json']).default('string').openapi({
  description:
    'The type of the value. In JSON, a hash is an object, a document is itself, and the other types are arrays.',
});
const ScoredMember = z
  .object({ member: z.string(), score: z.union([z.number(), z.enum(['Infinity', '-Infinity'])]) })
  .openapi('ScoredMember');
const Fields = z.record(z.string(), z.string());
const StreamEntry = z
  .object({ id: z.string().openapi({ example: '1700000000000-0' }), fields: Fields })
  .openapi('StreamEntry');
const FallbackEncoding = z.literal('base64').optional().openapi({
  description: 'Present if this result is in base64 because an element has bytes that are not UTF-8.',
});
const Ttl = z.union([z.number().positive(), z.string()]).openapi({
  description: 'Time to live: seconds, or a duration such as 500ms, 10s or 1h.',
  example: '1h',
});

export const Database = z
  .string()
  .regex(/^\d{1,5}$/)
  .optional()
  .openapi({ description: 'Number of a database.', example: '0' });

const Key = z.string().openapi({ example: 'user:1' });
export const Operation = z
  .discriminatedUnion('op', [
    z.strictObject({ op: z.literal('get'), key: Key, type: ValueType }),
    z.strictObject({
      op: z.literal('set'),
      key: Key,
      value: z.string(),
      ttl: Ttl.optional(),
      onlyIf: z.enum(['new', 'existing']).optional(),
    }),
    z.strictObject({ op: z.literal('delete'), key: Key }),
  ])
  .openapi('Operation');

const CommandError = z.object({ code: z.string(), message: z.string() }).openapi('CommandError');

export const BatchRequest = z
  .strictObject({ encoding: Encoding, operations: z.array(Operation) })
  .openapi('BatchRequest');
/** BatchRequest with unchecked operations. There may be many, so they are validated separately, in slices. */
export const BatchEnvelope = z.strictObject({ encoding: Encoding, operations: z.array(z.unknown()) });
export const BatchResponse = z
  .object({
    results: z.array(
      z.object({
        encoding: FallbackEncoding,
        value: z
          .union([z.string(), Fields, z.array(z.string()), z.array(ScoredMember), z.array(StreamEntry)])
          .nullable()
          .optional()
          .openapi({ description: 'For get: null for a missing key or an empty stream.' }),
        set: z.boolean().optional().openapi({ description: 'For set: false if onlyIf was not met.' }),
        deleted: z.boolean().optional().openapi({ description: 'For delete: whether the key existed.' }),
        error: CommandError.optional(),
      }),
    ),
  })
  .openapi('BatchResponse');

const Word = z.union([
  z.string(),
  z.number(),
  z.instanceof(RawNumber).openapi({ type: 'number', description: 'Passed on exactly as written.' }),
]);
const CommandWords = z
  .array(Word)
  .min(1)
  .openapi('Command', { example: ['SET', 'greeting', 'hello', 'EX', 60] });
const Atomic = z.boolean().default(false).openapi({ description: 'Runs the commands as one transaction.' });
/** The object form of CommandsRequest, with unchecked commands. They are validated separately, in slices. */
export const CommandsEnvelope = z.strictObject({ atomic: Atomic, commands: z.array(z.unknown()).min(1) });
const Commands = z.array(CommandWords).min(1);
export const CommandsRequest = z
  .union([CommandWords, Commands, z.strictObject({ atomic: Atomic, commands: Commands })])
  .openapi('CommandsRequest', {
    description: 'A command as an array of its words, an array of several, or an object.',
  });
const Reply = z.unknown().openapi({ description: "The reply in JSON. Integers that don't fit a double are strings." });
const Result = z.union([z.object({ result: Reply, encoding: FallbackEncoding }), z.object({ error: CommandError })]);
export const CommandsResponse = z.union([Result, z.object({ results: z.array(Result) })]).openapi('CommandsResponse');

export const KeyList = z
  .object({
    keys: z.array(z.string()),
    cursor: z.string().nullable().openapi({ description: 'For the next page; null on the last one.' }),
  })
  .openapi('KeyList');

export const ListQuery = z.strictObject({
  match: z.string().optional().openapi({ description: 'A glob-style pattern.', example: 'user:*' }),
  type: z.string().optional().openapi({ example: 'string' }),
  cursor: z
    .string()
    .regex(/^\d{1,20}$/)
    .default('0'),
  count: z.coerce.number().int().min(1).max(4096).default(100).openapi({
    description: 'Keys scanned per page. Fewer may match.',
  }),
  encoding: Encoding,
  db: Database,
});
export const DatabaseQuery = z.strictObject({ db: Database });
export const CommandsQuery = DatabaseQuery.extend({ encoding: z.enum(['utf8', 'base64']).default('utf8') });
