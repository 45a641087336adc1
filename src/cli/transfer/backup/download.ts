/** Downloads a snapshot of one group. It has every write that was acknowledged before the call. */
import { open } from 'node:fs/promises';
import type { Dialer } from '../../shared/dialer.js';
import type { Address } from '../address.js';
import type { Link } from '../link.js';
import { PrimaryLink } from '../primary-link.js';
import { type Group, useMember } from './groups.js';

/** No node of a group has given a snapshot. A later attempt may succeed. */
export class GroupFailure extends Error {}

class ColdKeysError extends Error {}

export interface DownloadOptions {
  readonly dialer: Dialer;
  /** `--skip-cold` */
  readonly skipsCold: boolean;
  readonly onBytes: (bytes: number) => void;
}

/** Tries the group's nodes in turn. The file is on disk when this resolves. */
export async function downloadGroup(group: Group, path: string, options: DownloadOptions): Promise<void> {
  const { dialer, skipsCold, onBytes } = options;
  const reasons: string[] = [];
  for (const node of group.nodes) {
    try {
      await useMember(group, node, dialer, (link) => catchUp(link, group));
      // Keys can go to the disk and come back at any time, so both sides of the snapshot's instant are checked.
      if (!skipsCold) await useMember(group, node, dialer, assertNoColdKeys);
      await download(group, node, dialer, path, onBytes);
      if (!skipsCold) await useMember(group, node, dialer, assertNoColdKeys);
      return;
    } catch (error) {
      if (error instanceof ColdKeysError) throw error;
      // Links report their failures without a system call, so this is one of the local disk.
      if ((error as NodeJS.ErrnoException).syscall !== undefined) throw error;
      reasons.push((error as Error).message);
    }
  }
  throw new GroupFailure(
    `${group.id === undefined ? '' : `group ${group.id} gives no snapshot: `}${reasons.join('; ')}`,
  );
}

async function assertNoColdKeys(link: Link): Promise<void> {
  if (!(Number((await link.info('diskcache')).get('disk_cache_keys')) > 0)) return;
  throw new ColdKeysError(
    `${link.name} has keys in its disk cache, which no snapshot contains; --skip-cold backs up the rest`,
  );
}

/** A snapshot has what its node has, however old. A read first waits until that is current, or fails. */
async function catchUp(link: Link, { id }: Group): Promise<void> {
  await (id === undefined ? link.call('DBSIZE') : link.call('GROUP', 'PART', 0, 'dbsize'));
  const leaderless = Number((await link.info('ringshard')).get('leaderless_database'));
  if (!(leaderless > 0)) return;
  await link.call('SELECT', leaderless);
  await link.call('DBSIZE');
}

async function download(
  { id }: Group,
  node: Address,
  dialer: Dialer,
  path: string,
  onBytes: (bytes: number) => void,
): Promise<void> {
  const link = new PrimaryLink(node, dialer);
  try {
    await link.logIn();
    if (id !== undefined) await link.call(['GROUP', 'ENTER', id]);
    await link.call(['REPLCONF', 'rdb-only', 1]);
    await link.requestStream(undefined);
    await link.download(path, onBytes);
  } finally {
    link.close();
  }
  const file = await open(path, 'r+');
  await file.sync().finally(() => file.close());
}
