/**
 * The subscriptions on the other nodes of a cluster, for PUBSUB. Questions and answers are lists of names, each after its
 * length as a u32. Counts are names too, in decimal. The topic `misses`, for MEMORY CURVE, has numbers between spaces.
 */

import { matchesGlob } from '../../../base/glob.js';
import { asBuffer } from '../../../base/system/bytes.js';
import type { Name } from '../../pubsub/delivery.js';
import type { PubSubParts } from '../../pubsub/parts.js';
import type { TopicKind } from '../../pubsub/registry.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { Steps } from '../../scheduling/slices.js';
import type { StatsParts } from '../../stats/parts.js';
import type { Answerer, PeerQuestions } from './peer-questions.js';

/** `counts` has a count for each name of the question. `names` has the topics that match its pattern, if it has one. */
export type CensusTopic = `${TopicKind}-${'counts' | 'names'}` | 'misses';

type Parts = PubSubParts & SchedulingParts & StatsParts;

const KINDS: readonly TopicKind[] = ['channel', 'pattern', 'shard'];
const FIRST_BYTES = 256;

/** Encodes names as one buffer. Undefined entries are left out. */
export function* packNames(names: Iterable<Name | undefined>): Steps<Uint8Array> {
  let bytes = Buffer.alloc(FIRST_BYTES);
  let at = 0;
  for (const name of names) {
    yield;
    if (name === undefined) continue;
    const end = at + 4 + name.length;
    if (end > bytes.length) bytes = Buffer.concat([bytes], Math.max(end, 2 * bytes.length));
    bytes.write(name, bytes.writeUInt32LE(name.length, at), 'latin1');
    at = end;
  }
  return bytes.subarray(0, at);
}

export function* eachName(list: Uint8Array): Generator<Name, void> {
  const bytes = asBuffer(list);
  const { length } = list;
  for (let at = 4; at <= length;) {
    const end = at + bytes.readUInt32LE(at - 4);
    yield bytes.toString('latin1', at, end);
    at = end + 4;
  }
}

export function* mapped<From, To>(items: Iterable<From>, map: (item: From) => To): Generator<To, void> {
  for (const item of items) yield map(item);
}

/** The functions that answer other nodes' questions, by topic. */
export function censusAnswerers({ pubsub, slices, missCurve }: Parts): Map<string, Answerer> {
  const answerers = new Map<string, Answerer>();
  answerers.set('misses' satisfies CensusTopic, () => Buffer.from(missCurve.counts.join(' ')));
  for (const kind of KINDS) {
    answerers.set(`${kind}-counts` satisfies CensusTopic, (question) =>
      slices.run(packNames(mapped(eachName(question), (name) => String(pubsub.subscribersOf(kind, name))))),
    );
    answerers.set(`${kind}-names` satisfies CensusTopic, (question) => {
      const [pattern] = eachName(question);
      const wanted = (name: Name) => (pattern === undefined || matchesGlob(pattern, name) ? name : undefined);
      return slices.run(packNames(mapped(pubsub.names(kind), wanted)));
    });
  }
  return answerers;
}

export function answerCensus(peers: PeerQuestions, parts: Parts): void {
  for (const [topic, answerer] of censusAnswerers(parts)) peers.answer(topic, answerer);
}
