/** Describes `/v1/keys/{key}` for /openapi.json; it is served by http/keys. */
import { type OpenAPIHono, type RouteConfig, z } from '@hono/zod-openapi';
import { MERGE_PATCH } from '../keys/patch.js';
import { Expire, Increment } from '../keys/verbs.js';
import { Database, Encoding, ValueType } from './schemas.js';

const BYTES = { schema: { type: 'string', format: 'binary' } } as const;
const VALUE = { 'application/octet-stream': BYTES, 'application/json': { schema: {} } } as const;

const Key = z.string().openapi({
  param: { name: 'key', in: 'path', description: 'The key, percent-encoded; any bytes.' },
  example: 'user:1',
});
const ValueQuery = z.object({
  db: Database,
  encoding: Encoding.unwrap().optional().openapi({ description: 'Not for strings: how elements are written.' }),
});
const WriteQuery = ValueQuery.extend({
  type: ValueType,
  ttl: z
    .string()
    .optional()
    .openapi({ description: 'Seconds, a duration such as 500ms or 1h, or keep (unchanged).', example: '1h' }),
});
const PatchQuery = WriteQuery.extend({
  type: ValueType.unwrap().optional().openapi({ description: 'The expected type. A missing collection is created.' }),
});
const ReadQuery = ValueQuery.extend({
  offset: z.int().optional().openapi({ description: 'list, zset: elements to skip; if negative, from the end.' }),
  limit: z.int().min(1).optional().openapi({ description: 'list, zset, stream: the most elements to return.' }),
  min: z.string().optional().openapi({ description: 'zset, stream: the lowest score or ID; exclusive after (.' }),
  max: z.string().optional().openapi({ description: 'zset, stream: the highest score or ID; exclusive after (.' }),
  order: z.enum(['asc', 'desc']).optional().openapi({ description: 'zset, stream: by score or ID.' }),
});
const DatabaseQuery = z.object({ db: Database });
const params = z.object({ key: Key });

const IfMatch = z.object({
  'if-match': z.string().optional().openapi({ description: 'Entity tags, or * for any value.' }),
  'if-none-match': z.string().optional().openapi({ description: 'Entity tags, or * for no value.' }),
});
const ReadHeaders = IfMatch.extend({
  range: z.string().optional().openapi({ example: 'bytes=0-99' }),
  'if-range': z.string().optional().openapi({ description: 'An entity tag; if it differs, the whole value is sent.' }),
});

const ETAG = { ETag: { description: 'A hash of the value.', schema: { type: 'string' } } } as const;

const WRITTEN = {
  ...ETAG,
  'Ringshard-Entry': { description: 'The ID of the last stream entry added.', schema: { type: 'string' } },
} as const;

const FORMS =
  'A hash is an object, a set or list an array of strings, a zset an array of {"member", "score"}, ' +
  'and a stream an array of {"id", "fields"}. A json value is any JSON.';
const PATCHES =
  'A document, hash or zset takes a merge patch; null removes. A set takes {"add": [], "remove": []}. ' +
  'A list takes {"set": {"0": "a"}, "remove": [], "prepend": [], "append": [], "trim": [0, 99]}. ' +
  'A stream takes {"remove": ["1-0"], "append": [{"fields": {"a": "b"}}], "maxLength": 1000}.';

const READ = {
  ...ETAG,
  'Ringshard-Type': {
    description: 'As in ?type, or else as TYPE names it; absent for a string.',
    schema: { type: 'string' },
  },
  'Ringshard-Length': { description: 'Elements in the whole collection.', schema: { type: 'integer' } },
  Link: { description: 'The next page, as rel="next".', schema: { type: 'string' } },
  'Ringshard-TTL': { description: 'Seconds until the key expires.', schema: { type: 'number' } },
} as const;

type Responses = RouteConfig['responses'];

export function describeKeys({ openAPIRegistry }: Pick<OpenAPIHono, 'openAPIRegistry'>, problems: Responses): void {
  const value = { required: true, content: VALUE };
  const done = { 204: { description: 'Done.', headers: WRITTEN }, ...problems };
  const routes: Omit<RouteConfig, 'tags'>[] = [
    {
      method: 'get',
      path: '/v1/keys/{key}',
      summary: 'The value of a key',
      request: { params, query: ReadQuery, headers: ReadHeaders },
      responses: {
        200: {
          description: `A string as bytes or JSON (Accept). ${FORMS}`,
          headers: READ,
          content: VALUE,
        },
        204: { description: 'A Bloom filter, which has no form here.', headers: READ },
        206: { description: 'A part of the value.', content: { 'application/octet-stream': BYTES } },
        304: { description: 'Not modified.' },
        ...problems,
      },
    },
    {
      method: 'head',
      path: '/v1/keys/{key}',
      summary: 'Length and tag of the value',
      request: { params, query: ReadQuery, headers: IfMatch },
      responses: { 200: { description: 'The key exists.', headers: READ }, ...problems },
    },
    {
      method: 'put',
      path: '/v1/keys/{key}',
      summary: 'Sets a key',
      description: `${FORMS} A zset may also be an object of scores. An entry without an id gets one.`,
      request: { params, query: WriteQuery, headers: IfMatch, body: value },
      responses: { 201: { description: 'The key is new.', headers: WRITTEN }, ...done },
    },
    {
      method: 'post',
      path: '/v1/keys/{key}',
      summary: 'Sets a key that must be new',
      request: { params, query: WriteQuery, body: value },
      responses: { 201: { description: 'The key is new.', headers: WRITTEN }, ...problems },
    },
    {
      method: 'patch',
      path: '/v1/keys/{key}',
      summary: 'Changes parts of a JSON document or collection',
      description: PATCHES,
      request: {
        params,
        query: PatchQuery,
        headers: IfMatch,
        body: { required: true, content: { [MERGE_PATCH]: { schema: {} } } },
      },
      responses: { 201: { description: 'The key is new.', headers: WRITTEN }, ...done },
    },
    {
      method: 'delete',
      path: '/v1/keys/{key}',
      summary: 'Deletes a key',
      request: { params, query: DatabaseQuery, headers: IfMatch },
      responses: done,
    },
    {
      method: 'post',
      path: '/v1/keys/{key}:increment',
      summary: 'Adds to a number',
      request: { params, query: DatabaseQuery, body: { content: { 'application/json': { schema: Increment } } } },
      responses: {
        200: {
          description: 'The new value.',
          content: { 'application/json': { schema: z.object({ value: z.union([z.number(), z.string()]) }) } },
        },
        ...problems,
      },
    },
    {
      method: 'post',
      path: '/v1/keys/{key}:append',
      summary: 'Appends to a value',
      request: {
        params,
        query: DatabaseQuery,
        body: { required: true, content: { 'application/octet-stream': BYTES } },
      },
      responses: {
        200: {
          description: 'The new length in bytes.',
          content: { 'application/json': { schema: z.object({ length: z.int() }) } },
        },
        ...problems,
      },
    },
    {
      method: 'post',
      path: '/v1/keys/{key}:expire',
      summary: 'Sets or removes the time at which a key expires',
      request: {
        params,
        query: DatabaseQuery,
        body: { required: true, content: { 'application/json': { schema: Expire } } },
      },
      responses: done,
    },
  ];
  for (const route of routes) openAPIRegistry.registerPath({ ...route, tags: ['keys'] });
}
