/** Asks a node for its highest feature level before it is added, with a handshake on a connection of its own. */

import type { Peer } from '../../rings/messages/peer-address.js';
import { dialPeer } from './handshake.js';
import { helloTo } from './hello.js';
import type { PeersOptions } from './options.js';

const ANSWER_MS = 2000;

/** `done` gets 0 for a node that is too old, and undefined if that node does not answer. */
export function probeMaxLevel(
  { id, address }: Peer,
  options: PeersOptions,
  done: (maxLevel: number | undefined) => void,
): void {
  let maxLevel: number | undefined;
  const connection = dialPeer(address, options, {
    // Demand only level 1, so that a node that is too old answers with its hello too.
    hello: () => ({ ...helloTo({ id, address }, options.own), level: 1 }),
    frame: () => {},
    answered: (hello) => {
      maxLevel = hello.maxLevel;
      connection.close('it has answered');
    },
    closed: (_, ending) => {
      clearTimeout(timer);
      done(ending === 'version' ? 0 : maxLevel);
    },
  });
  const timer = setTimeout(() => connection.close('it has not answered'), ANSWER_MS);
}
