/** The Hono app: key listing, top keys and cluster routes, plus the OpenAPI document of the whole API. */
import { createRoute, OpenAPIHono, type RouteConfig, type z } from '@hono/zod-openapi';
import { HTTPException } from 'hono/http-exception';
import type { User } from '../../acceptor/acl/user.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { BIG_KEYS_WAIT_MS } from '../../acceptor/stats/top-keys/big-keys.js';
import { hotKeys } from '../../acceptor/stats/top-keys/hot-keys.js';
import { JSON_TYPE_NAME } from '../../config/commands/module-types.js';
import { VERSION } from '../../version.js';
import type { HttpContext } from '../context.js';
import { PROBLEM_TYPE, Problem, problemOf } from '../problem.js';
import { assertMayRun } from '../request-checks.js';
import { databaseOf } from '../target.js';
import { explain } from '../validation.js';
import { addCluster } from './cluster.js';
import { describeChannels } from './describe-channels.js';
import { describeKeys } from './describe-keys.js';
import type { ApiEnv } from './env.js';
import {
  BatchRequest,
  BatchResponse,
  CommandsQuery,
  CommandsRequest,
  CommandsResponse,
  DatabaseQuery,
  KeyList,
  ListQuery,
  ProblemDocument,
} from './schemas.js';
import { BiggestKeys, HottestKeys, TopKeysQuery } from './top-keys-schemas.js';

export interface Api {
  readonly app: OpenAPIHono<ApiEnv>;
  /** Generates the body of /openapi.json, which takes as long as loading the API. */
  readonly describe: () => object;
}

const problems = {
  default: { description: 'An error.', content: { [PROBLEM_TYPE]: { schema: ProblemDocument } } },
} as const;

function json<S extends z.ZodType>(schema: S, description: string) {
  return { description, content: { 'application/json': { schema } } } as const;
}

const LIST = createRoute({
  method: 'get',
  path: '/v1/keys',
  summary: 'Lists keys, page by page',
  tags: ['keys'],
  request: { query: ListQuery },
  responses: { 200: json(KeyList, 'A page of keys.'), ...problems },
});
/** Batches and commands can be large, so bulk.ts serves them outside Hono. They are only described here. */
const BATCH = createRoute({
  method: 'post',
  path: '/v1/keys:batch',
  summary: 'Reads, sets and deletes many keys',
  description: 'Each operation is atomic; the batch is not.',
  tags: ['keys'],
  request: {
    query: DatabaseQuery,
    body: { required: true, content: { 'application/json': { schema: BatchRequest } } },
  },
  responses: { 200: json(BatchResponse, 'A result for each operation.'), ...problems },
});
const HOTTEST = createRoute({
  method: 'get',
  path: '/v1/keys:hottest',
  summary: 'The most accessed keys',
  description: 'Estimated continuously from a sample of commands, across all databases.',
  tags: ['keys'],
  request: { query: TopKeysQuery },
  responses: { 200: json(HottestKeys, 'Hottest first.'), ...problems },
});
const BIGGEST = createRoute({
  method: 'get',
  path: '/v1/keys:biggest',
  summary: 'The keys that take the most memory',
  description: 'Scans all databases in the background for as long as this endpoint is polled.',
  tags: ['keys'],
  request: { query: TopKeysQuery },
  responses: { 200: json(BiggestKeys, 'Biggest first.'), ...problems },
});
const COMMANDS = createRoute({
  method: 'post',
  path: '/v1/commands',
  summary: 'Runs any command, several in a row, or a transaction',
  tags: ['commands'],
  request: {
    query: CommandsQuery,
    body: { required: true, content: { 'application/json': { schema: CommandsRequest } } },
  },
  responses: {
    200: json(CommandsResponse, 'A result for each command.'),
    default: {
      description: 'An error of the request, or of its only command.',
      content: { ...problems.default.content, 'application/json': { schema: CommandsResponse } },
    },
  },
});

export function createApi(context: HttpContext): Api {
  const api = new OpenAPIHono<ApiEnv>({
    defaultHook: (result) => {
      if (result.success) return;
      throw new Problem(400, explain(result.error, result.target === 'query' ? 'the parameters' : undefined));
    },
  });
  api.onError((error) => {
    const malformed = error instanceof HTTPException ? new Problem(error.status, 'the body is no JSON') : undefined;
    const problem = malformed ?? problemOf(error);
    if (problem === undefined) throw error;
    return new Response(problem.body, {
      status: problem.status,
      headers: { 'Content-Type': PROBLEM_TYPE, ...problem.headers },
    });
  });
  api.use(({ env, req }, next) => {
    if ('document' in env) Object.defineProperty(req, 'json', { value: () => Promise.resolve(env.document) });
    return next();
  });
  api.openapi(LIST, async (c) => c.json(await listKeys(context, c.env.user, c.req.valid('query')), 200));
  api.openAPIRegistry.registerPath(BATCH);
  api.openapi(HOTTEST, async (c) => {
    assertMayRun(context.server.access, c.env.user, undefined, 'hotkeys');
    return c.json(await hottestKeys(context, c.req.valid('query')), 200);
  });
  api.openapi(BIGGEST, async (c) => {
    assertMayRun(context.server.access, c.env.user, undefined, 'bigkeys');
    return c.json(await biggestKeys(context, c.req.valid('query')), 200);
  });
  api.openAPIRegistry.registerPath(COMMANDS);
  addCluster(api, context, problems as RouteConfig['responses']);
  describeKeys(api, problems as RouteConfig['responses']);
  describeChannels(api, problems as RouteConfig['responses']);
  api.openAPIRegistry.registerComponent('securitySchemes', 'password', { type: 'http', scheme: 'basic' });
  api.openAPIRegistry.registerComponent('securitySchemes', 'bearer', { type: 'http', scheme: 'bearer' });
  return { app: api, describe: () => describe(api) };
}

function describe(api: OpenAPIHono<ApiEnv>): object {
  return api.getOpenAPI31Document({
    openapi: '3.1.0',
    info: {
      title: 'ringshard',
      version: VERSION,
      description: 'Keys, values and channels of a ringshard server, shared with its Redis clients.',
      license: { name: 'MIT', url: 'https://spdx.org/licenses/MIT.html' },
    },
    servers: [{ url: '/' }],
    security: [{}, { password: [] }, { bearer: [] }],
    tags: [{ name: 'keys' }, { name: 'commands' }, { name: 'channels' }, { name: 'cluster' }],
  });
}

/** `GET /v1/keys`: one page of SCAN. */
async function listKeys(
  context: HttpContext,
  user: User,
  { match, type, cursor, count, encoding, db }: z.infer<typeof ListQuery>,
): Promise<z.infer<typeof KeyList>> {
  const client = context.client('commands', databaseOf(db, context.server.config.current.databases), user);
  const words: Word[] = ['SCAN', cursor, 'COUNT', count];
  if (match !== undefined) words.push('MATCH', match);
  if (type !== undefined) words.push('TYPE', type === 'json' ? JSON_TYPE_NAME : type);
  const [next, keys] = (await client.call(words, true)) as [Buffer, Buffer[]];
  const after = next.toString('latin1');
  return { keys: keys.map((key) => key.toString(encoding)), cursor: after === '0' ? null : after };
}

type Query = z.infer<typeof TopKeysQuery>;

/** `GET /v1/keys:hottest`. */
async function hottestKeys({ server }: HttpContext, { count, encoding }: Query): Promise<z.infer<typeof HottestKeys>> {
  const { perSecond, sampledEvery, keys } = await hotKeys(server, count);
  return { perSecond, sampledEvery, keys: keys.map((one) => ({ ...one, key: one.key.toString(encoding) })) };
}

async function biggestKeys({ server }: HttpContext, { count, encoding }: Query): Promise<z.infer<typeof BiggestKeys>> {
  const { looked, of, isWhole, keys } = await server.bigKeys.fresh(BIG_KEYS_WAIT_MS);
  const shown = keys.slice(0, count).map((one) => ({ ...one, key: one.key.toString(encoding) }));
  return { lookedAt: looked, of, complete: isWhole, keys: shown };
}
