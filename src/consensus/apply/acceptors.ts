/** The payload of a LOG_ACCEPTORS entry, as JSON. The latest one is part of the shared state. */

import { ENTRY_HEADER, LOG_ACCEPTORS, writeEntryHead } from '../../rings/messages/log-entry.js';
import { type Configuration, checkConfiguration } from '../paxos/configuration.js';

export interface Acceptors {
  /** The number of the leaderless database. */
  readonly database: number;
  readonly configuration: Configuration;
}

export function writeAcceptors(acceptors: Acceptors): Uint8Array {
  // Node ids are ASCII.
  const text = JSON.stringify(acceptors);
  const data = new Uint8Array(ENTRY_HEADER + text.length);
  writeEntryHead(data, { kind: LOG_ACCEPTORS, timeMs: 0, sequence: 0, boot: 0n, origin: '' });
  for (let i = 0; i < text.length; i++) data[ENTRY_HEADER + i] = text.charCodeAt(i);
  return data;
}

/** The state after the entry `data`. Several leaders may propose one epoch: the first entry counts. */
export function applyAcceptors(before: Acceptors | undefined, data: Uint8Array): Acceptors {
  const { database, configuration } = JSON.parse(String.fromCharCode(...data.subarray(ENTRY_HEADER)));
  const next = { database, configuration: checkConfiguration(configuration) };
  return before !== undefined && next.configuration.epoch <= before.configuration.epoch ? before : next;
}
