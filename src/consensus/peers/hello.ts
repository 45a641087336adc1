/**
 * The content of the handshake. The dialling node sends its own id and the id it expects; the other node checks them and answers in
 * kind. So both sides detect, and can name, a wrong address, cluster or version.
 */

import { isNodeId } from '../../base/node-id.js';
import { LOWEST_LEVEL, TOO_OLD } from '../../config/commands/levels.js';
import { type ClientAddress, hostPortOf, hostPortText } from '../../rings/messages/client-address.js';
import { guestGroupOf } from '../../rings/messages/guest-address.js';
import { parseAddress } from '../../rings/messages/peer-address.js';
import type { NodeId } from '../raft/entry.js';
import { Malformed } from './frame.js';

export interface Hello {
  readonly cluster: string;
  readonly from: NodeId;
  /** The node that the sender expects to reach. */
  readonly to: NodeId;
  /** host:port where the sender listens for nodes. */
  readonly address: string;
  /** Where it listens for clients. */
  readonly client: ClientAddress;
  /**
   * The receiver is in the sender's peer list. If false, the sender has dialled only in order to reply, and the
   * receiver need not dial back.
   */
  readonly isOwnWish: boolean;
  /** The cluster's feature level, as far as the sender has applied the log (commands/levels.ts). */
  readonly level: number;
  /** The highest level that the sender supports. 0 stands for a release before 0.5.0. */
  readonly maxLevel: number;
  /**
   * The id of the sender's log, if it knows it. A node keeps its name and address when it changes groups, and its former
   * peers may still dial it.
   */
  readonly group?: string;
  /** Set if the receiver is expected to be a guest: its group. */
  readonly guest?: string | undefined;
  /** The sender's cluster-tick. */
  readonly tickMs?: number;
  /** The sender has `cluster-storage memory`. */
  readonly isDiskless?: true;
  /** This is the sender's second connection, for messages that must not wait behind data. */
  readonly isUrgent?: true;
  /** Set if the sender has dialled and has a secret. */
  readonly nonce?: string | undefined;
}

/** A refusal that is normal for a moment: a guest starts only when its host hears that it was added. */
export const NO_GUEST = 'its guest of this group does not run';

/** The same syntax as the cluster-name option. */
const CLUSTER = /^[\w.-]{1,40}$/;

/** Without these, release 0.5.0 would take the sender for an older one. No earlier release sends the last. */
const ABILITIES = { answers: true, streams: true, withdraws: true, compressesLong: true };

export type OwnHello = Omit<Hello, 'to' | 'isOwnWish' | 'guest' | 'isUrgent' | 'nonce'>;

/** The hello to a node that this one dials. */
export function helloTo({ id, address }: { readonly id: NodeId; readonly address: string }, own: OwnHello): Hello {
  return { ...own, to: id, isOwnWish: false, guest: guestGroupOf(address) };
}

export function encodeHello(hello: Hello): Uint8Array {
  return Buffer.from(JSON.stringify({ ...hello, ...ABILITIES, ...writeClientAddress(hello.client) }));
}

export function readHello(body: Uint8Array): Hello {
  let value: Readonly<Record<string, unknown>> | null;
  try {
    value = JSON.parse(Buffer.from(body).toString());
  } catch {
    throw new Malformed('its hello is no JSON');
  }
  const { cluster, from, to, address, isOwnWish, level, maxLevel } = value ?? {};
  if (
    typeof cluster !== 'string' ||
    !CLUSTER.test(cluster) ||
    !isPositive(level) ||
    !isPositive(maxLevel) ||
    typeof isOwnWish !== 'boolean'
  )
    throw new Malformed('its hello lacks something');
  return {
    cluster,
    from: checkedId(from),
    to: checkedId(to),
    address: checked(address),
    client: readClientAddress(value ?? {}),
    isOwnWish,
    level,
    maxLevel: value?.compressesLong === true ? maxLevel : 0,
    ...(value?.isDiskless === true && { isDiskless: true }),
    ...(isPositive(value?.tickMs) && { tickMs: value.tickMs }),
    ...(value?.isUrgent === true && { isUrgent: true }),
    ...(isWord(value?.nonce) && { nonce: value.nonce }),
    ...(isWord(value?.group) && { group: value.group }),
    ...(isWord(value?.guest) && { guest: value.guest }),
  };
}

function isPositive(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 1;
}

function checkedId(id: unknown): NodeId {
  if (typeof id !== 'string' || !isNodeId(id)) throw new Malformed('its hello names no node');
  return id;
}

function checked(address: unknown): string {
  if (typeof address !== 'string' || parseAddress(address) === undefined)
    throw new Malformed('its hello has no address');
  return address;
}

/** The JSON fields of a client address. `client` is host:port. */
export function writeClientAddress({
  tlsPort,
  hostname,
  zone,
  ...plain
}: ClientAddress): Readonly<Record<string, unknown>> {
  return {
    client: plain.host === '' ? '' : hostPortText(plain),
    clientTlsPort: tlsPort,
    clientHostname: hostname,
    ...(zone && { zone }),
  };
}

export function readClientAddress(value: Readonly<Record<string, unknown>>): ClientAddress {
  const { client, clientTlsPort: tlsPort = 0, clientHostname: hostname = '', zone } = value;
  if (!isWord(client) || !isWord(hostname) || !Number.isInteger(tlsPort)) {
    throw new Malformed('its address for clients is none');
  }
  return { ...hostPortOf(client), tlsPort: tlsPort as number, hostname, ...(typeof zone === 'string' && { zone }) };
}

function isWord(value: unknown): value is string {
  return typeof value === 'string' && /^[\x21-\x7e]*$/.test(value);
}

interface Receiver {
  readonly own: OwnHello;
  /** The receiver's group has guests, so a member's name may also stand for a member of another group. */
  readonly hasGuests?: boolean;
}

export function hasOtherLog({ group }: Hello, own: OwnHello): boolean {
  return Boolean(group && own.group && group !== own.group);
}

/** Returns the reason to refuse this hello, if any. `expected` is the node that was dialled. */
export function problemWith(hello: Hello, { own, hasGuests }: Receiver, expected?: NodeId): string | undefined {
  const { cluster, from, to } = hello;
  if (cluster !== own.cluster)
    return `node ${from} belongs to cluster '${cluster}', node ${own.from} to '${own.cluster}'`;
  if (from === own.from) return `there are two nodes with the id ${own.from}`;
  if (expected !== undefined && from !== expected) return `node ${from} is where node ${expected} should be`;
  if (to !== own.from) return `node ${from} expects node ${to} where node ${own.from} is`;
  // A new node replays memberships in which a resident of its group may have been a guest.
  if (hello.guest !== undefined && hello.guest !== (guestGroupOf(own.address) ?? own.group)) return NO_GUEST;
  const storage = ({ isDiskless }: OwnHello): string => (isDiskless ? 'memory' : 'disk');
  if (hello.isDiskless !== own.isDiskless)
    return `node ${from} has cluster-storage ${storage(hello)}, node ${own.from} has ${storage(own)}`;
  const isForeign = hasOtherLog(hello, own);
  // A new guest replays memberships in which this node was a resident.
  if (isForeign && guestGroupOf(hello.address) !== undefined) return NO_GUEST;
  if (isForeign) return `node ${from} has the log of group ${hello.group}, node ${own.from} that of ${own.group}`;
  if (hasGuests === true && !(hello.group || hello.guest) && hello.isOwnWish)
    return `node ${from} does not know its group: start it with 'join' instead of 'peers'`;
  return problemWithLevel(from, hello.maxLevel, own.level) ?? problemWithLevel(own.from, own.maxLevel, hello.level);
}

/** Returns why a node can't be in a cluster at `level`, if so. */
export function problemWithLevel(node: NodeId, maxLevel: number, level: number): string | undefined {
  if (maxLevel === 0) return `node ${node} ${TOO_OLD}`;
  if (maxLevel < LOWEST_LEVEL) return `node ${node} has max-feature-level ${maxLevel}: remove that option`;
  if (maxLevel >= level) return undefined;
  return (
    `the cluster is at feature level ${level}, but node ${node} supports only level ${maxLevel}: ` +
    'upgrade that node, or raise its max-feature-level'
  );
}

export function encodeRefusal(reason: string): Uint8Array {
  return Buffer.from(reason).subarray(0, 1024);
}

export function readRefusal(body: Uint8Array): string {
  // Keep a peer's control characters out of the server log.
  return Buffer.from(body)
    .toString()
    .replace(/\p{Cc}/gu, '?');
}
