/** Connections of a node without a place to the addresses that it knows, and what their failures mean. */

import type { Config } from '../../config/index.js';
import { dial, isRefusal, type LinkAddress } from '../../coordinator/partition/links/dial.js';
import { Link } from '../../coordinator/partition/links/link.js';
import { type HostPort, hostPortText } from '../../rings/messages/client-address.js';
import { addressesOf } from './identity.js';

const ABSENT = ['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'EADDRNOTAVAIL', 'ENOTFOUND'];
const SILENT = ['ETIMEDOUT', 'EAI_AGAIN'];

export interface Contact {
  readonly address: HostPort;
  readonly link: Link;
  /** This node's end of the connection. */
  readonly local: string | undefined;
}

/**
 * - absent: no node is there.
 * - silent: no answer came, so a node may be there.
 * - waiting: something is there, and a later attempt may succeed.
 * - refused: it will not, unless the options change.
 */
export interface Setback {
  readonly kind: 'absent' | 'silent' | 'waiting' | 'refused';
  readonly address: HostPort;
  readonly reason: string;
  readonly isClosed?: boolean;
}

export function setback(kind: Setback['kind'], address: HostPort, reason: string): Setback {
  return { kind, address, reason: `${hostPortText(address)}: ${reason}` };
}

/** With `keepsAlive`, the connection keeps an embedding program alive, as nothing else may meanwhile. */
export async function contact(config: Config, address: LinkAddress, keepsAlive = true): Promise<Contact | Setback> {
  try {
    const socket = await dial(config, address, '');
    const link = new Link(socket);
    if (keepsAlive) socket.ref();
    return { address, link, local: socket.localAddress?.replace(/^::ffff:/, '') };
  } catch (error) {
    return setbackOf(config, address, error as Error);
  }
}

/** Tries all addresses of a name at once. */
export async function contactAll(config: Config, { host, port }: HostPort): Promise<(Contact | Setback)[]> {
  try {
    return await Promise.all((await addressesOf(host)).map((one) => contact(config, { host: one, port })));
  } catch (error) {
    return [setbackOf(config, { host, port }, error as Error)];
  }
}

export function setbackOf({ tlsCluster }: Config, address: HostPort, error: NodeJS.ErrnoException): Setback {
  const { code = '', message } = error;
  if (ABSENT.includes(code)) return { ...setback('absent', address, code), isClosed: code === 'ECONNREFUSED' };
  if (SILENT.includes(code) || message === 'no answer') return setback('silent', address, 'no answer');
  if (/^(NOAUTH|WRONGPASS) /.test(message))
    return setback('refused', address, 'the password is wrong or missing: set requirepass or masterauth as there');
  if (isRefusal(error)) return setback('refused', address, message.replace(/^ERR /, ''));
  const hint = tlsCluster ? 'is it a TLS port, with the same CA?' : 'if it is a TLS port, set tls-cluster yes';
  return setback('waiting', address, `${code || message.trim()} (${hint})`);
}
