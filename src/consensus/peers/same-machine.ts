/** Detects peers that run on this machine. */
import { networkInterfaces } from 'node:os';
import { parseAddress } from '../../rings/messages/peer-address.js';

/** `address` is host:port. Names are not resolved: only `localhost` is recognised. */
export function isOnThisMachine(address: string): boolean {
  const host = parseAddress(address)?.host;
  if (host === undefined) return false;
  if (host === 'localhost' || host.startsWith('127.')) return true;
  return Object.values(networkInterfaces()).some((all) => all?.some((own) => own.address === host));
}
