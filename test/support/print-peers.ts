/** A global setup that says which servers the differential tests compare with. */
import { REDIS_PEERS, versionOf } from './installed.js';

export function setup(): void {
  const programs = [...REDIS_PEERS.map(({ program }) => program), 'memcached'];
  console.log(`Peers: ${programs.map((name) => `${name} ${versionOf(name) ?? 'is not installed'}`).join(', ')}`);
}
