/** Asks a node for its highest feature level before it is added, with a handshake on a connection of its own. */

import type { Peer } from '../../message/peer-address.js';
import { type Address, parseAddress } from '../../message/peer-address.js';
import { PeerConnection } from './connection.js';
import { HELLO } from './frame.js';
import { FrameBatch } from './frame-batch.js';
import { helloTo, readHello, writeHello } from './hello.js';
import type { PeersOptions } from './options.js';
import { dial } from './sockets.js';

const ANSWER_MS = 2000;

/** `done` gets 0 for a node with another protocol version, and undefined if that node does not answer. */
export function probeMaxLevel(
  { id, address }: Peer,
  { own, tls }: PeersOptions,
  done: (maxLevel: number | undefined) => void,
): void {
  let maxLevel: number | undefined;
  const socket = dial(parseAddress(address) as Address, tls, () => {
    const batch = new FrameBatch();
    // Demand only level 1, so that a node that is too old answers with its hello too.
    writeHello(batch, { ...helloTo({ id, address }, own), level: 1 });
    connection.write(batch);
  });
  const connection = new PeerConnection(socket, {
    frame: (type, body) => {
      if (type === HELLO) maxLevel = readHello(body).maxLevel;
      connection.close('it has answered');
    },
    closed: (_, ending) => {
      clearTimeout(timer);
      done(ending === 'version' ? 0 : maxLevel);
    },
  });
  const timer = setTimeout(() => connection.close('it has not answered'), ANSWER_MS);
}
