/** Keeps the function libraries and loaded scripts of all groups alike. Each group has them in its own log. */

import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { Groups } from '../groups.js';
import { binsOf, type GroupId, liveGroups } from '../protocol/map.js';
import { type Everywhere, failureOfGroup } from './everywhere.js';

/** A large library takes long to compile. */
const OPTIONS = { purpose: 'code', timeoutMs: 30_000, writes: true };

/** Sends a change to all other groups. Throws a Failure if one that has bins did not make it. */
export async function changeOthers(groups: Groups, all: Everywhere, words: readonly Word[]): Promise<void> {
  const others = liveGroups(all.map).filter(({ id }) => id !== groups.state?.id);
  const hasBins = (id: GroupId): boolean => binsOf(all.map, id).length !== 0;
  // A group without bins gets a copy with its first ones.
  const failures = await Promise.all(
    others
      .filter(({ id }) => hasBins(id) || groups.isUp(id))
      .map(({ id }) =>
        groups.links.callGroup(id, words, OPTIONS).then(
          () => undefined,
          (error) => (hasBins(id) ? failureOfGroup(id, error, true) : undefined),
        ),
      ),
  );
  const failure = failures.find((one) => one !== undefined);
  if (failure !== undefined) throw failure;
}

/** Gives this group's libraries and `scripts` to a group that is about to get its first bins. */
export async function copyCode(
  groups: Groups,
  all: Everywhere,
  to: GroupId,
  scripts: readonly { readonly source: string }[],
): Promise<void> {
  if (binsOf(all.map, to).length !== 0) return;
  const call = (...words: Word[]) => groups.links.callGroup(to, words, OPTIONS);
  await call('FUNCTION', 'RESTORE', (await all.own.call(0, ['function', 'dump'])) as Buffer, 'FLUSH');
  for (const { source } of scripts) await call('SCRIPT', 'LOAD', Buffer.from(source, 'latin1'));
}
