/**
 * PUBLISH counts the receivers on its client's node, also in a script that the leader runs. So a script that may publish
 * takes that node's subscriptions along.
 */
import { matchesGlob } from '../../../base/glob.js';
import type { PubSub, TopicKind } from '../../../pubsub/registry.js';
import type { Code, ScriptRun } from '../../runner/run.js';

export type Subscribers = readonly (readonly [kind: TopicKind, name: string, count: number])[];

const KINDS: readonly TopicKind[] = ['channel', 'pattern', 'shard'];
/** Of more subscriptions, a script learns those to the first this many of its keys, arguments and string literals. */
const NAMES_MAX = 64;
const NAME_LENGTH_MAX = 512;

/** The string literals of a source that mentions PUBLISH, and null for any other. */
const literals = new WeakMap<Code, readonly string[] | null>();

function literalsOf(code: Code): readonly string[] | null {
  if (!literals.has(code)) {
    const found = /publish/i.test(code.source) ? code.source.match(/(?<=['"])[^'"\s]+(?=['"])/g) : null;
    literals.set(code, found && [...new Set(found)]);
  }
  return literals.get(code) as readonly string[] | null;
}

/** Undefined if the script has no use for them. */
export function subscribersFor(pubsub: PubSub, { code, keys, args }: ScriptRun): Subscribers | undefined {
  const count = pubsub.count('channel') + pubsub.count('pattern') + pubsub.count('shard');
  if (count === 0) return undefined;
  const own = literalsOf(code);
  if (own === null && !args.some((arg) => arg.length <= 8 && /publish/i.test(arg))) return undefined;
  if (count <= NAMES_MAX)
    return KINDS.flatMap((kind) =>
      Array.from(pubsub.names(kind), (name) => [kind, name, pubsub.subscribersOf(kind, name)] as const),
    );
  const names = new Set(keys.concat(args, own ?? []).slice(0, NAMES_MAX));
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

export function receiversAmong(subscribers: Subscribers, channel: string, isShard: boolean): number {
  let sum = 0;
  for (const [kind, name, count] of subscribers) {
    if ((kind === 'shard') === isShard && (kind === 'pattern' ? matchesGlob(name, channel) : name === channel))
      sum += count;
  }
  return sum;
}
