/** What the main thread has given the consensus thread, and the way back to it. Only that thread imports this. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import type { FromConsensus } from '../rings/messages/consensus.js';
import { SharedClock } from '../rings/shared-clock.js';
import { copyInTurns, LARGE_ENTRY_BYTES } from './large-entry.js';
import { genesisOf } from './propose/first-entry.js';
import type { ConsensusData, ConsensusSettings } from './settings.js';

const task = workerData as ConsensusData;
export const settings: ConsensusSettings = task.settings;
export const module: WebAssembly.Module = task.module;
export const lane: SharedArrayBuffer = task.lane;
/** An entry is replaced when its owner moves to a new memory. */
export const memories = task.memories as WebAssembly.Memory[];
export const sharedClock: SharedClock = new SharedClock(memories.slice(0, -1));
export const port = parentPort as NonNullable<typeof parentPort>;
export const largePort: MessagePort = task.largePort;
export function post(message: FromConsensus): void {
  const { type } = message;
  if (type === 'refused') {
    // A copy, because a message would carry the whole buffer that the entry shares with others.
    const send = (data: Uint8Array) => port.postMessage({ ...message, data }, [data.buffer as ArrayBuffer]);
    if (message.data.byteLength < LARGE_ENTRY_BYTES) send(new Uint8Array(message.data));
    else void copyInTurns(message.data).then(send);
    return;
  }
  const isMoved = type === 'local' || type === 'units' || type === 'run';
  port.postMessage(message, isMoved ? [message.data.buffer as ArrayBuffer] : []);
}
export const genesis = (level: number = settings.maxLevel, group = ''): Uint8Array => genesisOf(settings, level, group);
