/**
 * In a script, PUBLISH and PUBSUB count the subscribers on its client's node. So a script that may call them takes that
 * node's subscriptions along to the leader.
 */

import type { Counts, TopicKind } from '../../../../acceptor/pubsub/registry.js';
import { matchesGlob } from '../../../../base/glob.js';
import type { Code, ScriptRun } from '../../runner/run.js';

export type Subscribers = readonly (readonly [kind: TopicKind, name: string, count: number])[];

const KINDS: readonly TopicKind[] = ['channel', 'pattern', 'shard'];
/**
 * With more subscriptions than this, a script gets counts only for the channels named by the first NAMES_MAX of its
 * keys, arguments and string literals.
 */
const NAMES_MAX = 64;
const NAME_LENGTH_MAX = 512;

/** The same limit for a script that may call PUBSUB. */
const LISTED_MAX = 16_384;
const COMMAND_NAME = /^(s?publish|pubsub)$/i;

const literals = new WeakMap<Code, readonly string[]>();

/** The string literals of a source that mentions one of the commands. */
function literalsOf(code: Code): readonly string[] {
  if (!literals.has(code)) {
    const found = /pub(lish|sub)/i.test(code.source) ? code.source.match(/(?<=['"])[^'"\s]+(?=['"])/g) : null;
    literals.set(code, [...new Set(found)]);
  }
  return literals.get(code) as readonly string[];
}

/** Undefined if the script has no use for them. */
export function subscribersFor(pubsub: Counts, { code, keys, args }: ScriptRun): Subscribers | undefined {
  const count = pubsub.count('channel') + pubsub.count('pattern') + pubsub.count('shard');
  if (count === 0) return undefined;
  const own = literalsOf(code);
  if (own.length === 0 && !args.some((arg) => COMMAND_NAME.test(arg))) return undefined;
  const words = keys.concat(args, own);
  if (count <= NAMES_MAX || (count <= LISTED_MAX && words.some((word) => /^pubsub$/i.test(word))))
    return KINDS.flatMap((kind) =>
      Array.from(pubsub.names(kind), (name) => [kind, name, pubsub.subscribersOf(kind, name)] as const),
    );
  const names = new Set(words.slice(0, NAMES_MAX));
  return [...names]
    .filter(({ length }) => length <= NAME_LENGTH_MAX)
    .flatMap(
      (name): Subscribers => [
        ['channel', name, pubsub.receiversOf(name)],
        ['shard', name, pubsub.subscribersOf('shard', name)],
      ],
    )
    .filter(([, , receivers]) => receivers !== 0);
}

/** What a handler can ask of the subscriptions that a script has brought. */
export function subscriptionsOf(subscribers: Subscribers): Counts {
  const of = (kind: TopicKind): Subscribers => subscribers.filter(([own]) => own === kind);
  const subscribersOf = (kind: TopicKind, name: string): number => of(kind).find(([, own]) => own === name)?.[2] ?? 0;
  return {
    names: (kind) =>
      of(kind)
        .map(([, name]) => name)
        .values(),
    count: (kind) => of(kind).length,
    subscribersOf,
    receiversOf: (channel) =>
      of('pattern').reduce(
        (sum, [, name, count]) => sum + (matchesGlob(name, channel) ? count : 0),
        subscribersOf('channel', channel),
      ),
  };
}
