/** The code that splits commands, transactions and scripts. A single server starts without it. */
import { assert } from '../../../base/assert.js';

type Splitting = Pick<typeof import('./exec-or-split.js'), 'execOrSplit'> &
  Pick<typeof import('../eval/split.js'), 'splitIfNeeded'> &
  Pick<typeof import('../split/command.js'), 'splitCommand' | 'onAllKeys'> &
  Pick<typeof import('../split/blocking.js'), 'splitBlocking'> &
  Pick<typeof import('../split/quiet-read.js'), 'readQuietly'>;

let loaded: Splitting | undefined;

/** A node of a cluster calls this at its start. */
export async function loadSplitting(): Promise<void> {
  const [{ execOrSplit }, { splitIfNeeded }, { splitCommand, onAllKeys }, { splitBlocking }, { readQuietly }] =
    await Promise.all([
      import('./exec-or-split.js'),
      import('../eval/split.js'),
      import('../split/command.js'),
      import('../split/blocking.js'),
      import('../split/quiet-read.js'),
    ]);
  loaded = { execOrSplit, splitIfNeeded, splitCommand, onAllKeys, splitBlocking, readQuietly };
}

export function splitting(): Splitting {
  assert(loaded !== undefined, 'only a node of a cluster splits');
  return loaded;
}
