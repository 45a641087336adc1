/** `/v1/cluster`: cluster and log status, and the administrative actions. */

import { createRoute, type OpenAPIHono, type RouteConfig, z } from '@hono/zod-openapi';
import { ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import { clusterDocument, whyUnknown } from '../../coordinator/topology/document.js';
import type { AdminAction } from '../../rings/messages/consensus.js';
import type { HttpContext } from '../context.js';
import { Problem } from '../problem.js';
import { assertMayRun } from '../request-checks.js';
import type { ApiEnv } from './env.js';
import { Partitioning } from './partitioning.js';

const Node = z.object({
  name: z.string(),
  id: z.string().openapi({ description: 'The node ID shown to Redis Cluster clients.' }),
  clientAddress: z.string(),
  peerAddress: z.string(),
  role: z.enum(['leader', 'follower', 'learner']),
  isSelf: z.boolean(),
  isConnected: z.boolean(),
  maxFeatureLevel: z.number().nullable().openapi({ description: 'Its highest feature level, if it is connected.' }),
  match: z.number().nullable().openapi({ description: 'Its last replicated log index; leader only.' }),
  lag: z.number().nullable().openapi({ description: 'Log entries that it lacks; leader only.' }),
  isNominee: z.boolean().openapi({ description: 'A learner to be promoted once it has caught up.' }),
  image: z
    .object({ sent: z.number(), size: z.number() })
    .nullable()
    .openapi({ description: 'Progress of a snapshot transfer to it, in bytes; leader only.' }),
});

const Paxos = z
  .object({
    database: z.number(),
    epoch: z.number().openapi({ description: 'Counts the changes of acceptors; 0 until the database is in use.' }),
    acceptors: z.array(z.string()).readonly(),
    nextAcceptors: z.array(z.string()).readonly().openapi({ description: 'Empty unless they are taking over.' }),
    problem: z.string().openapi({ description: "Why this node can't serve the database; empty if it can." }),
    registers: z.number().openapi({ description: 'Keys on this node, tombstones included.' }),
    memoryBytes: z.number(),
    diskBytes: z.number(),
    syncs: z.number(),
    fastChanges: z.number().openapi({ description: 'Changes that needed one round trip.' }),
    slowChanges: z.number().openapi({ description: 'Changes that needed two.' }),
    leaseReads: z.number(),
    quorumReads: z.number(),
    conflicts: z.number(),
    forgotten: z.number().openapi({ description: 'Tombstones that were removed.' }),
  })
  .optional()
  .openapi({ description: 'The leaderless database, if there is one.' });

const ClusterDocument = z
  .object({
    isCluster: z.boolean(),
    clusterId: z.string(),
    node: z.string(),
    role: z.string(),
    term: z.number(),
    leader: z.string().openapi({ description: 'Empty when there is none.' }),
    missing: z.string().openapi({ description: 'What is needed to elect a leader; empty if there is one.' }),
    isReady: z.boolean().openapi({ description: 'The node has recovered and can serve.' }),
    isTooSmall: z.boolean().openapi({ description: 'The node cannot hold its data, and serves none of it.' }),
    featureLevel: z.number(),
    quorum: z.object({
      chosen: z.number().openapi({ description: 'The write quorum that the cluster has chosen; 0: a majority.' }),
      write: z.number().openapi({ description: 'Voters that commit a write.' }),
      election: z.number().openapi({ description: 'Voters that elect a leader.' }),
    }),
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
      last: z.number().openapi({ description: 'Last log index in the newest snapshot; 0 if there is none.' }),
      bytes: z.number(),
      isTaking: z.boolean(),
      isDiskFull: z.boolean().openapi({ description: 'Commands that add data are refused for lack of disk space.' }),
      isLoading: z.boolean(),
      received: z.number().openapi({ description: "Bytes received so far of another node's snapshot." }),
      sentBytes: z.number(),
      takenMs: z.number(),
      error: z.string(),
      agreedIndex: z.number().openapi({ description: 'Log index at which another node had the same data.' }),
      mismatches: z.number(),
      mismatch: z.string().openapi({ description: 'Where nodes have been found to differ; empty if nowhere.' }),
    }),
    pending: z.object({ entries: z.number(), bytes: z.number() }),
    toleratedFailures: z.number().openapi({ description: 'Further nodes that may fail.' }),
    elections: z.number(),
    hasReadLease: z.boolean(),
    nodes: z.array(Node),
    paxos: Paxos,
    partitioning: Partitioning,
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
      .openapi({ description: 'Its peer address.', example: '10.0.0.4:16379' }),
    voter: z.boolean().default(false).openapi({ description: 'Promote it automatically once it has caught up.' }),
  })
  .openapi('AddedNode');
const Quorum = z
  .strictObject({ voters: z.number().int().min(0).openapi({ description: 'At most a majority; 0: a majority.' }) })
  .openapi('WriteQuorum');
const Done = z
  .object({
    done: z.boolean(),
    later: z.string().optional().openapi({ description: 'If the action will complete later: what it is waiting for.' }),
  })
  .openapi('Done');

const CLUSTER = '/v1/cluster';

/** Adds the routes. `problems` describes the error responses. */
export function addCluster(
  api: OpenAPIHono<ApiEnv>,
  { server }: HttpContext,
  problems: RouteConfig['responses'],
): void {
  const done = {
    200: { description: 'Done, or will complete automatically.', content: { 'application/json': { schema: Done } } },
    ...problems,
  };
  const tags = ['cluster'];
  const status = createRoute({
    method: 'get',
    path: CLUSTER,
    summary: 'Describes the cluster, the log, the nodes and the groups',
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
    return c.json({ ...document, nodes: [...document.nodes], partitioning: server.groups.document() ?? null }, 200);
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
  const quorum = createRoute({
    method: 'post',
    path: `${CLUSTER}/quorum`,
    summary: 'Sets how many voters must have a write',
    tags,
    request: body(Quorum),
    responses: done,
  });
  api.openapi(quorum, async (c) => {
    assertMayRun(server.access, c.env.user, undefined, 'raft|quorum');
    return c.json(await administer({ action: 'quorum', size: c.req.valid('json').voters }), 200);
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
    summary: 'Takes a snapshot on this node and compacts its log',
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
  named('transfer', 'Transfers leadership to a node', (target) => ({ action: 'transfer', target }));
}
