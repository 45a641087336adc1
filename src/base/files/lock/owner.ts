/** The owner record in a claim file: enough for another process to decide whether the owner is still alive. */
import { randomUUID } from 'node:crypto';
import { readlinkSync, statfsSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { bootId, startTimeOf } from './process.js';

export interface Owner {
  /** Unique to this acquisition of the lock. */
  readonly id: string;
  readonly pid: number;
  readonly host: string;
  /** The process's start time; '' if unavailable. */
  readonly began: string;
  /** Identifies the running kernel: the boot id, or else platform and host name. */
  readonly system: string;
  /** The PID namespace; '' if unknown. */
  readonly numbers: string;
  /** The device number of the directory's file system. */
  readonly device: number;
  /** No other machine can use that file system. */
  readonly isLocal: boolean;
  /** Name of the owner's socket in the directory; '' if it has none. */
  readonly socket: string;
}

/** ext2 to ext4, XFS, btrfs, F2FS, ZFS, tmpfs, overlayfs: statfs(2). */
const LOCAL: ReadonlySet<number> = new Set([
  0xef53, 0x58465342, 0x9123683e, 0xf2f52010, 0x2fc12fc1, 0x01021994, 0x794c7630,
]);

const SOCKET = /^(lock-[0-9a-f]{12}\.socket)?$/;

export function ownerHere(directory: string): Owner {
  const boot = bootId();
  const host = hostname();
  const system = boot === '' ? `${process.platform} ${host}` : boot;
  return {
    id: randomUUID(),
    pid: process.pid,
    host,
    began: startTimeOf(process.pid),
    system,
    numbers: process.platform === 'linux' ? namespaceOf(system) : system,
    device: statSync(directory).dev,
    isLocal: process.platform === 'linux' && LOCAL.has(statfsSync(directory).type),
    socket: '',
  };
}

function namespaceOf(system: string): string {
  try {
    return `${system} ${readlinkSync('/proc/self/ns/pid')}`;
  } catch {
    return '';
  }
}

/** Returns undefined if the claim is incomplete or malformed. */
export function parseOwner(text: string): Owner | undefined {
  try {
    const owner = JSON.parse(text.slice(0, text.indexOf('\n'))) as Owner;
    return typeof owner.pid === 'number' && SOCKET.test(owner.socket) ? owner : undefined;
  } catch {
    return undefined;
  }
}

/** Whether both are in the same PID namespace, so that their PIDs are comparable. */
export function sharesPidNamespace(owner: Owner, here: Owner): boolean {
  return owner.numbers !== '' && owner.numbers === here.numbers;
}

/** For messages. */
export function nameOf(owner: Owner | undefined, here: Owner): string {
  if (owner === undefined) return 'another process';
  const process = `process ${owner.pid}`;
  return sharesPidNamespace(owner, here) ? process : `${process} of host ${owner.host}`;
}
