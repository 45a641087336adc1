/** `/v1/cluster`: the cluster, its log and its nodes; and what operators ask of it. */
import { createRoute, type RouteConfig, z } from '@hono/zod-openapi';
import { clusterDocument, whyUnknown } from '../../acceptor/cluster/document.js';
import { ReplyError } from '../../acceptor/in-process/reply-parser.js';
import type { AdminAction } from '../../message/consensus.js';
import type { HttpContext } from '../context.js';
import { assertMayRun } from '../gate.js';
import { Problem } from '../problem.js';
import type { Api } from './app.js';

const Node = z.object({
  name: z.string(),
  id: z.string().openapi({ description: 'What clients of Redis Cluster know it by.' }),
  clientAddress: z.string(),
  peerAddress: z.string(),
  role: z.enum(['leader', 'follower', 'learner']),
  isSelf: z.boolean(),
  isConnected: z.boolean(),
  match: z.number().nullable().openapi({ description: 'How much of the log it has; only the leader knows.' }),
  lag: z.number().nullable().openapi({ description: 'Entries of the log that it lacks; only the leader knows.' }),
  isNominee: z.boolean().openapi({ description: 'A learner that votes as soon as it has caught up.' }),
  image: z
    .object({ sent: z.number(), size: z.number() })
    .nullable()
    .openapi({ description: 'Bytes of an image that it is being given; only the leader knows.' }),
});

const ClusterDocument = z
  .object({
    isCluster: z.boolean(),
    clusterId: z.string(),
    node: z.string(),
    role: z.string(),
    term: z.number(),
    leader: z.string().openapi({ description: 'Empty when there is none.' }),
    missing: z.string().openapi({ description: 'What there must be for a node to lead; empty while one does.' }),
    isReady: z.boolean().openapi({ description: 'It has recovered, and knows who leads.' }),
    commit: z.number(),
    applied: z.number(),
    log: z.object({
      first: z.number(),
      last: z.number(),
      bytes: z.number(),
      segments: z.number(),
      syncs: z.number(),
      lastSyncMs: z.number(),
      error: z.string().openapi({ description: 'Empty while the log can be written.' }),
    }),
    snapshots: z.object({
      last: z.number().openapi({ description: 'Entries that the newest one has in it; 0: there is none.' }),
      bytes: z.number(),
      isTaking: z.boolean(),
      isLoading: z.boolean(),
      received: z.number().openapi({ description: "Bytes of another node's image that have come so far." }),
      sentBytes: z.number(),
      takenMs: z.number(),
      error: z.string(),
      agreedIndex: z.number().openapi({ description: 'Behind this entry another node had the same data.' }),
      mismatches: z.number(),
      mismatch: z.string().openapi({ description: 'Where nodes have been found to differ; empty if nowhere.' }),
    }),
    pending: z.object({ entries: z.number(), bytes: z.number() }),
    elections: z.number(),
    nodes: z.array(Node),
  })
  .openapi('Cluster');

const Name = z.string().regex(/^[A-Za-z0-9._-]{1,40}$/);
const Named = z.strictObject({ node: Name }).openapi('NamedNode');
const Added = z
  .strictObject({
    node: Name,
    address: z
      .string()
      .regex(/^.+:\d{1,5}$/)
      .openapi({ description: 'Where its peers reach it.', example: '10.0.0.4:16379' }),
    voter: z
      .boolean()
      .default(false)
      .openapi({ description: 'As soon as it has caught up, and not only when it is promoted.' }),
  })
  .openapi('AddedNode');
const Done = z
  .object({
    done: z.boolean(),
    later: z.string().optional().openapi({ description: 'Not done yet, but it will be by itself: what it waits for.' }),
  })
  .openapi('Done');

const CLUSTER = '/v1/cluster';

/** Adds the routes; `problems` are the answers to what goes wrong. */
export function addCluster(api: Api['app'], { server }: HttpContext, problems: RouteConfig['responses']): void {
  const done = {
    200: { description: 'It has been done, or will be by itself.', content: { 'application/json': { schema: Done } } },
    ...problems,
  };
  const tags = ['cluster'];
  const status = createRoute({
    method: 'get',
    path: CLUSTER,
    summary: 'Describes the cluster, the log and the nodes',
    tags,
    responses: {
      200: { description: 'The cluster.', content: { 'application/json': { schema: ClusterDocument } } },
      ...problems,
    },
  });
  api.openapi(status, (c) => {
    assertMayRun(server.access, c.env.user, undefined, 'raft|status');
    const document = clusterDocument(server);
    if (server.replication() === undefined) throw new Problem(404, 'this server keeps no log');
    if (document === undefined) throw new ReplyError(whyUnknown(server));
    return c.json({ ...document, nodes: [...document.nodes] }, 200);
  });

  const administer = async (action: AdminAction) => {
    if (!server.cluster.isEnabled) throw new Problem(409, 'this server is not a node of a cluster');
    const { error, later } = (await server.replication()?.administer(action)) ?? {};
    if (error !== undefined) throw new ReplyError(error);
    return later === undefined ? { done: true } : { done: false, later };
  };
  const body = <S extends z.ZodType>(schema: S) =>
    ({ body: { required: true, content: { 'application/json': { schema } } } }) as const;
  const add = createRoute({
    method: 'post',
    path: `${CLUSTER}/add`,
    summary: 'Adds a node',
    tags,
    request: body(Added),
    responses: done,
  });
  api.openapi(add, async (c) => {
    assertMayRun(server.access, c.env.user, undefined, 'raft|add');
    const { node, address, voter } = c.req.valid('json');
    return c.json(await administer({ action: 'add', id: node, address, asVoter: voter }), 200);
  });
  const named = (path: string, summary: string, actionOf: (node: string) => AdminAction) => {
    const route = createRoute({
      method: 'post',
      path: `${CLUSTER}/${path}`,
      summary,
      tags,
      request: body(Named),
      responses: done,
    });
    api.openapi(route, async (c) => {
      assertMayRun(server.access, c.env.user, undefined, `raft|${path}`);
      return c.json(await administer(actionOf(c.req.valid('json').node)), 200);
    });
  };
  const snapshot = createRoute({
    method: 'post',
    path: `${CLUSTER}/snapshot`,
    summary: "Takes an image of this node's data, with which its log gets short",
    tags,
    responses: done,
  });
  api.openapi(snapshot, async (c) => {
    assertMayRun(server.access, c.env.user, undefined, 'raft|snapshot');
    const log = server.replication();
    if (log === undefined) throw new Problem(404, 'this server keeps no log');
    const error = await log.snapshot();
    if (error !== undefined) throw new ReplyError(error);
    return c.json({ done: true }, 200);
  });
  named('promote', 'Makes a learner a voter', (id) => ({ action: 'promote', id }));
  named('remove', 'Removes a node', (id) => ({ action: 'remove', id }));
  named('transfer', 'Has a node lead', (target) => ({ action: 'transfer', target }));
}
