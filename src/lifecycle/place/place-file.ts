/**
 * What a node remembers about its place in a partitioned cluster: `cluster/place.json` in `dir`. A node without a
 * disk remembers nothing.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { listDirectory } from '../../base/files/list-directory.js';
import { replaceFile } from '../../base/files/replace-file.js';
import { makeDirectory, syncDirectory } from '../../base/files/sync-directory.js';
import { type Config, isDiskless, systemErrorText } from '../../config/index.js';
import type { Seat } from '../../coordinator/partition/membership/join-protocol.js';
import type { HostPort } from '../../rings/messages/client-address.js';

const ORIGINS = ['found', 'begin', 'join', 'options'] as const;

/** Stored format. It is written before the log is created. */
export interface Place {
  /** The node has founded the cluster, begun a group, joined a group, or was put in one by the option `peers`. */
  readonly origin: (typeof ORIGINS)[number];
  readonly name: string;
  /** Its group, in the syntax of the option. */
  readonly peers: string;
  readonly replicas: number;
  /** '' until the cluster is partitioned. */
  readonly cluster: string;
  /** In Unix milliseconds (partition/membership/seniority.ts). Older files lack it. */
  readonly foundedAt?: number | undefined;
  /** Where the node has met an older cluster, beside which it must not serve. */
  readonly older?: readonly HostPort[] | undefined;
  readonly seat?: Seat | undefined;
  /** Client addresses of other nodes, for when its own group can't help. */
  readonly members: readonly HostPort[];
  /** The cluster's map has proved that the log is not needed. It is deleted at the next start. */
  readonly hasLeft?: boolean;
}

export function placeDirectory({ dir }: Config): string {
  return join(dir, 'cluster');
}

export function placePath(config: Config): string {
  return join(placeDirectory(config), 'place.json');
}

/** `mayRemember`: `dir` is meant to be this server's. */
export function needsPlace(config: Config, mayRemember: boolean): boolean {
  return config.replicas !== 0 || config.join !== '' || (mayRemember && existsSync(placePath(config)));
}

/** Undefined if there is no such file. Throws if it can't be used. */
export function readPlace(config: Config): Place | undefined {
  if (isDiskless(config)) return undefined;
  const path = placePath(config);
  try {
    const place: Place = JSON.parse(readFileSync(path, 'utf8'));
    const { origin, name, peers, cluster, replicas, members } = place;
    const hasTexts = [name, peers, cluster].every((text) => typeof text === 'string');
    if (hasTexts && ORIGINS.includes(origin) && Number.isInteger(replicas) && Array.isArray(members)) return place;
    throw new Error('it is damaged, or from a later release');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new Error(`${path} can't be read: ${systemErrorText(error)}`);
  }
}

export async function writePlace(config: Config, place: Place): Promise<void> {
  if (isDiskless(config)) return;
  makeDirectory(placeDirectory(config));
  await replaceFile(placePath(config), [Buffer.from(`${JSON.stringify(place)}\n`)]);
}

export function deleteLog({ dir, appenddirname, snapshotDirname }: Config): void {
  for (const name of [appenddirname, snapshotDirname]) {
    const directory = join(dir, name);
    // The directory itself may be a mount point or a link.
    makeDirectory(directory);
    for (const file of listDirectory(directory).filter(isOfLog)) rmSync(join(directory, file), { recursive: true });
    syncDirectory(directory);
  }
}

function isOfLog(file: string): boolean {
  return !file.startsWith('lock');
}
