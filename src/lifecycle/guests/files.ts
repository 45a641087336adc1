/** A guest's directory, `cluster/guests/<group>` in `dir`. It is laid out like `dir` itself, with a place and a log. */
import { existsSync, readdirSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '../../base/files/sync-directory.js';
import { type Config, isDiskless } from '../../config/index.js';
import type { GroupId } from '../../coordinator/partition/protocol/map.js';
import { placeDirectory } from '../place/place-file.js';

/** A directory gets this suffix before it is deleted, so that a crash leaves no partial log. */
const GONE = '.gone';

function parentOf(config: Config): string {
  return join(placeDirectory(config), 'guests');
}

function namesIn(config: Config): string[] {
  return !isDiskless(config) && existsSync(parentOf(config)) ? readdirSync(parentOf(config)) : [];
}

export function guestDirectory(config: Config, group: GroupId): string {
  return join(parentOf(config), group);
}

export function storedGuests(config: Config): GroupId[] {
  return namesIn(config).filter((name) => /^[0-9a-f]{8}$/.test(name));
}

export async function deleteGuest(config: Config, group: GroupId): Promise<void> {
  const directory = guestDirectory(config, group);
  await finishDeleting(config);
  if (isDiskless(config) || !existsSync(directory)) return;
  await rename(directory, directory + GONE);
  syncDirectory(parentOf(config));
  await finishDeleting(config);
}

export async function finishDeleting(config: Config): Promise<void> {
  // On NFS and Windows a directory stays until its removed files are closed, which happens in the background.
  for (const name of namesIn(config).filter((one) => one.endsWith(GONE)))
    await rm(join(parentOf(config), name), { recursive: true, force: true, maxRetries: 5 });
}
