/**
 * PUBSUB. In a cluster a message reaches the subscribers of all nodes, so these count and list them all
 * (replication/peers/census.ts). Scripts and transactions cannot wait for other nodes, and see only this one.
 */

import type { Answer, CommandContext, Handler, Handlers } from '../../acceptor/clients/handler.js';
import { nameOf } from '../../acceptor/clients/tracking/tracking.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { Name } from '../../acceptor/pubsub/delivery.js';
import type { PubSubParts } from '../../acceptor/pubsub/parts.js';
import type { TopicKind } from '../../acceptor/pubsub/registry.js';
import { type CensusTopic, eachName, mapped, packNames } from '../../acceptor/replication/peers/census.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { matchesGlob } from '../../base/glob.js';
import { liveGroups } from '../partition/protocol/map.js';
import { wrongArguments } from '../request/arguments.js';
import { LongArray } from '../request/long-reply.js';
import type { ClusterParts } from '../topology/parts.js';
import { speaksToAll, waiting } from './partition/everywhere/helpers.js';

type Parts = Environment & RequestParts & SchedulingParts & PubSubParts & ClusterParts;
type Context = CommandContext<Parts>;
/** Makes the reply from this node's subscriptions and the other nodes' answers. */
type Tally = (answers: readonly Uint8Array[]) => Steps<Answer>;

/** The asked node may wait a second for its peers. */
const LINK_OPTIONS = { purpose: 'census', timeoutMs: 2000, wantsBytes: true };

function asksOthers({ server, isQueued }: Context): boolean {
  return server.cluster.isEnabled && isQueued !== true;
}

/**
 * A cluster client adds up the counts of all nodes. Its connection to the master looks like that of any client, and gets
 * the total. So those to the replicas, which have sent READONLY, get 0.
 */
function countsNothing(context: Context): boolean {
  return context.connection.readsStale && context.server.cluster.isFollower && asksOthers(context);
}

/** Like a node that does not answer, such a group is left out. */
export function askGroups(
  { groups, everywhere }: ClusterParts,
  topic: CensusTopic,
  question: Uint8Array,
): Promise<Uint8Array[]>[] {
  const ask = (id: string) => groups.links.callGroup(id, ['GROUP', 'CENSUS', topic, question], LINK_OPTIONS);
  return liveGroups(everywhere.map)
    .filter(({ id }) => id !== groups.state?.id)
    .map(({ id }) => ask(id).catch(() => []) as Promise<Uint8Array[]>);
}

/** The command's arguments are the question. */
function census(context: Context, topic: CensusTopic, tally: Tally): Answer | Promise<Answer> {
  const { replication, slices } = context.server;
  const peers = asksOthers(context) ? replication()?.peers : undefined;
  if (peers === undefined) return slices.run(tally([]), context);
  const ask = async (): Promise<Answer> => {
    const question = await slices.run(packNames(mapped(context.args, nameOf)), context);
    const others = speaksToAll(context) ? askGroups(context.server, topic, question) : [];
    const answers = await waiting(context, Promise.all([peers.ask(topic, question), ...others]));
    return slices.run(tally(answers.flat()), context);
  };
  return ask();
}

/** Yields each name once, and undefined for its repetitions. Topics that come or go meanwhile may be missing. */
function* distinctNames(
  { server }: Context,
  kind: TopicKind,
  answers: readonly Uint8Array[],
): Generator<Name | undefined> {
  const { pubsub } = server;
  const seen = new Set<Name>();
  for (const names of [pubsub.names(kind), ...answers.map(eachName)]) {
    for (const name of names) {
      yield seen.has(name) ? undefined : name;
      if (answers.length !== 0) seen.add(name);
    }
  }
}

function listing(kind: TopicKind): Handler<Parts> {
  return (context) => {
    const { args } = context;
    if (args.length > 1) return wrongArguments(context);
    const [wanted] = args.map(nameOf);
    return census(context, `${kind}-names`, function* (answers) {
      const found = new LongArray(context);
      for (const name of distinctNames(context, kind, answers)) {
        if (name !== undefined && (wanted === undefined || matchesGlob(wanted, name)))
          found.add(Buffer.from(name, 'latin1'));
        yield;
      }
      return found.end();
    });
  };
}

function counting(kind: TopicKind): Handler<Parts> {
  return (context) => {
    const { pubsub, slices } = context.server;
    const isZero = countsNothing(context);
    const tally: Tally = function* (answers) {
      const others = answers.map(eachName);
      const counts = new LongArray(context);
      for (const name of context.args) {
        let count = isZero ? 0 : pubsub.subscribersOf(kind, nameOf(name));
        for (const other of others) count += Number(other.next().value) || 0;
        counts.add(name);
        counts.add(count);
        yield;
      }
      return counts.end();
    };
    return isZero ? slices.run(tally([]), context) : census(context, `${kind}-counts`, tally);
  };
}

function countPatterns(context: Context): Answer | Promise<Answer> {
  if (!asksOthers(context)) return context.server.pubsub.count('pattern');
  if (countsNothing(context)) return 0;
  return census(context, 'pattern-names', function* (answers) {
    let count = 0;
    for (const name of distinctNames(context, 'pattern', answers)) {
      if (name !== undefined) count++;
      yield;
    }
    return count;
  });
}

export const PUBSUB_CENSUS_HANDLERS: Handlers<Parts> = {
  'pubsub|channels': listing('channel'),
  'pubsub|numsub': counting('channel'),
  'pubsub|numpat': countPatterns,
  'pubsub|shardchannels': listing('shard'),
  'pubsub|shardnumsub': counting('shard'),
};
