/** The initial state of a new log: its voters and its genesis entry (messages/genesis.ts). */
import { randomBytes } from 'node:crypto';
import { writeGenesis } from '../../rings/messages/genesis.js';
import { writeEntryHead } from '../../rings/messages/log-entry.js';
import type { ConsensusSettings } from '../settings.js';

/** The initial voters. A joining node is not among them, and stays passive until it is added. */
export function firstVoters({ id: own, peers, join }: ConsensusSettings): string[] {
  if (peers.length === 0) return [own];
  const ids = peers.map(({ id }) => id).sort();
  return join ? ids.filter((id) => id !== own) : ids;
}

/** The log's id begins with `group`. */
export function genesisOf({ shards, databases, successor }: ConsensusSettings, level: number, group = ''): Uint8Array {
  const key = randomBytes(16);
  const data = writeGenesis({
    clusterId: group + randomBytes(20).toString('hex').slice(group.length),
    hashKey: successor?.hashKey ?? [key.readBigInt64LE(0), key.readBigInt64LE(8)],
    shards,
    databases,
    level,
  });
  writeEntryHead(data, { kind: data[0] as number, timeMs: 0, sequence: 0, boot: 0n, origin: '' });
  return data;
}
