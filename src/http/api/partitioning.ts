/** The schema of a partitioned cluster's status (partition/document.ts), which is part of `/v1/cluster`. */
import { z } from '@hono/zod-openapi';

const GroupNode = z.object({
  name: z.string(),
  clientAddress: z.string(),
  peerAddress: z.string(),
  zone: z.string().optional().openapi({ description: 'Its availability-zone, if it has one.' }),
  role: z.enum(['leader', 'follower', 'learner']),
  isGuest: z.boolean().openapi({ description: 'The node is at home in another group.' }),
  isConnected: z.boolean(),
  isStalled: z.boolean().openapi({ description: 'It answers, but stores no log entries: its disk may be full.' }),
  isDraining: z.boolean(),
  lag: z.number().nullable().openapi({ description: 'Log entries that it lacks, if known.' }),
});

const Group = z
  .object({
    id: z.string(),
    isUp: z.boolean().openapi({ description: 'Its leader has reported lately.' }),
    reach: z.enum(['up', 'leaderless', 'silent', 'unknown']).openapi({
      description: 'Its leader reports; only other members answer; none does; or this node has not found out yet.',
    }),
    isMeasured: z.boolean().openapi({ description: 'This node knows its sizes. They are 0 otherwise.' }),
    isMoving: z.boolean().openapi({ description: 'It is the source or the target of a move.' }),
    nodes: z.array(GroupNode).readonly(),
    bins: z.array(z.number()).readonly().openapi({ description: '0 to 127: 128 slots each. Others: a database.' }),
    slots: z
      .array(z.tuple([z.number(), z.number()]).readonly())
      .readonly()
      .openapi({ description: 'First and last slot of each range, in database 0.' }),
    databases: z.array(z.number()).readonly().openapi({ description: 'The other databases that it has.' }),
    keys: z.number().openapi({ description: 'Each of its nodes has all of them.' }),
    bytes: z.number(),
    maxBytes: z.number().openapi({ description: "Its share of its leader's maxmemory; 0 if unknown or unlimited." }),
    requestsPerSecond: z.number().openapi({ description: 'Smoothed, as its leader counts them.' }),
  })
  .openapi('Group');

const Move = z
  .object({
    from: z.string(),
    number: z.number().openapi({ description: 'Counts the moves of the group `from`.' }),
    to: z.string(),
    bins: z.array(z.number()).readonly(),
    phase: z.enum(['copying', 'closing', 'sealed', 'done', 'failed']),
    error: z.string().openapi({ description: 'Empty unless it has failed.' }),
    keys: z.number().openapi({ description: 'Keys in the bins at the start.' }),
    sentKeys: z.number().openapi({ description: 'A key that changes meanwhile counts again.' }),
    sentBytes: z.number(),
    startMs: z.number().openapi({ description: 'Unix milliseconds.' }),
    endMs: z.number().openapi({ description: 'Unix milliseconds; 0 while it runs.' }),
    heldMs: z.number().openapi({ description: 'How long requests for the bins were held.' }),
  })
  .openapi('Move');

export const Partitioning = z
  .object({
    cluster: z.string(),
    replicas: z.number().openapi({ description: 'Nodes in a complete group.' }),
    isOneGroup: z.boolean().optional().openapi({ description: 'It has `replicas all`, so `replicas` grows with it.' }),
    group: z.string().openapi({ description: "This node's home group." }),
    groups: z.array(Group).readonly(),
    zones: z
      .array(z.object({ name: z.string(), stops: z.array(z.string()).readonly() }))
      .readonly()
      .optional()
      .openapi({ description: "The nodes' zones, each with the groups that its loss would stop." }),
    fullDatabases: z
      .array(z.object({ database: z.number(), group: z.string(), remedy: z.string() }))
      .readonly()
      .optional()
      .openapi({ description: 'Databases other than 0 that fill their group while other groups have room.' }),
    isGathering: z.boolean().openapi({ description: 'All bins are on their way to one group.' }),
    doubt: z.string().openapi({ description: "Why this node's picture may be an old one, or empty." }),
    isSeating: z.boolean().openapi({ description: 'Groups are getting or exchanging nodes.' }),
    moves: z.array(Move).readonly().openapi({ description: 'Running and recent moves, oldest first.' }),
  })
  .nullable()
  .openapi({
    description: "All groups; null unless the cluster is partitioned. The other fields describe this node's.",
  });
