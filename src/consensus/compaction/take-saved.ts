/** Runs first-snapshot.ts at startup, with the main thread converting the saved file. */
import type { MessagePort } from 'node:worker_threads';
import type { FromConsensus, ToConsensus } from '../../rings/messages/consensus.js';
import { beginWithSaved, type FirstSnapshotParts } from './first-snapshot.js';

export interface TakeSavedParts extends Omit<FirstSnapshotParts, 'write' | 'now'> {
  /** To the main thread. */
  readonly port: MessagePort;
}

/** On success `begin` gets the messages that arrived meanwhile. Otherwise `giveUp` gets the error, or '' on a stop. */
export function takeSaved(
  { port, ...parts }: TakeSavedParts,
  begin: (early: readonly ToConsensus[]) => void,
  giveUp: (error: string) => void,
): void {
  const early: ToConsensus[] = [];
  let written = (_error: string): void => {};
  const listen = (message: ToConsensus) => {
    if (message.type === 'first-snapshot-done') written(message.error);
    else if (message.type === 'stop') end('');
    else early.push(message);
  };
  const end = (error: string) => {
    port.off('message', listen);
    giveUp(error);
  };
  const write = (path: string, state: string, done: (error: string) => void) => {
    written = done;
    port.postMessage({ type: 'first-snapshot', path, state } satisfies FromConsensus);
  };
  port.on('message', listen);
  beginWithSaved({ ...parts, now: Date.now, write }, (error) => {
    if (error !== '') {
      end(error);
      return;
    }
    begin(early);
    port.off('message', listen);
  });
}
