/**
 * Host header validation, against DNS rebinding. A site can point its own name at the server to become same-origin, but
 * the Host header still carries that name. IP addresses cannot be rebound, so they are always accepted.
 */
import { isIP } from 'node:net';

/** The host's name or address in a Host header, in lower case and without the port. */
export function hostName(header: string): string {
  const match = /^(\[[0-9a-f:.%]+\]|[^:]*)(?::\d*)?$/i.exec(header.trim());
  return (match?.[1] ?? '').toLowerCase().replace(/^\[|\]$/g, '');
}

export function isKnownHost(header: string, names: readonly string[]): boolean {
  const name = hostName(header).replace(/\.$/, '');
  if (name === '') return false;
  if (name === 'localhost' || name.endsWith('.localhost') || isIP(name) !== 0) return true;
  return names.includes('*') || names.includes(name);
}
