/** `ringshard restore` imports the files of a backup into an empty server or cluster, which places the keys itself. */

import { join } from 'node:path';
import { describeCounts } from '../../../lifecycle/snapshot/rdb/types.js';
import type { Address } from '../address.js';
import { type EvictionOptions, watchEvictions } from '../evictions.js';
import { FileSource, type FileSurvey } from '../file-source.js';
import { abilitiesOf, type Target } from '../fit.js';
import { importKeys } from '../import.js';
import { writeIndexes } from '../indexes.js';
import { assertDatabases, assertEmpty, isPartitioned } from '../keyspace.js';
import { flushLibraries, writeLibraries } from '../libraries.js';
import { Link } from '../link.js';
import type { Omissions } from '../omissions.js';
import { newCodec, type Requests, type Survey } from '../source.js';
import { checkedCount } from './count.js';
import { keyFilter, readManifest } from './manifest.js';

interface RestoreOptions extends EvictionOptions {
  /** Whether the destination may have data, which is then deleted. */
  readonly replaces: boolean;
  readonly omissions: Omissions;
  readonly onKeys: (keys: number, share: number) => void;
}

/** Resolves to the number of keys and the backup's time. Nothing is changed until all files have been verified. */
export async function restore(
  directory: string,
  target: Address,
  options: RestoreOptions,
): Promise<{ keys: number; time: string }> {
  const { dialer, replaces, omissions, onKeys } = options;
  const { time, files } = readManifest(directory);
  const engine = newCodec();
  const sources = files.map((file) => new FileSource(join(directory, file.name), engine, { keeps: keyFilter(file) }));
  const surveys: FileSurvey[] = [];
  for (const source of sources) surveys.push(await source.survey());
  const unsupported = surveys.map((survey) => describeCounts(survey.unsupported)).find((text) => text !== '');
  if (unsupported !== undefined) throw new Error(`the backup has ${unsupported}, which this version does not support`);
  const saved = files.reduce((sum, file, i) => sum + checkedCount(file, surveys[i] as FileSurvey), 0);
  const share = (): number => sources.reduce((sum, source) => sum + source.share, 0) / sources.length;
  return Link.use(target, dialer, async (link) => {
    await isPartitioned(link);
    const fitted = { ...(await abilitiesOf(link)), omissions };
    await assertDatabases(link, new Set(surveys.flatMap(({ databases }) => databases)));
    if (!replaces) await assertEmpty(link);
    const assertNoEviction = await watchEvictions('destination', target, options);
    try {
      if (replaces) await link.call('FLUSHALL');
      await flushLibraries(link);
      await writeLibraries(link, (surveys[0] as Survey).libraries);
      // The group with the first bin decides which indexes exist.
      await writeIndexes(link, surveys.find((_, i) => files[i]?.bins?.includes(0) ?? true)?.indexes ?? []);
      const keys = await importKeys(requestsOfAll(sources, fitted), link, (count) => onKeys(count, share()));
      if (keys + omissions.keys !== saved) throw new Error(`${keys} of ${saved - omissions.keys} keys were restored`);
      await assertNoEviction();
      omissions.assertAllowed();
      return { keys, time };
    } catch (error) {
      const reason = (error as Error).message.replace(/\.$/, '');
      throw new Error(`${reason}. The destination is incomplete: restore again with --replace`);
    }
  });
}

function* requestsOfAll(sources: readonly FileSource[], target: Target): Generator<Requests> {
  for (const source of sources) yield* source.requests(target);
}
