import { expect, it } from 'vitest';
import { Recipients } from '../../../../src/consensus/compaction/recipients.js';
import type { RaftNode } from '../../../../src/consensus/raft/node.js';
import type { ChunkRequest } from '../../../../src/consensus/raft/ready.js';

it('awaits a node while its snapshot or its log advances, until it has caught up', () => {
  const peer = { id: 'b', match: 0 };
  const recipients = new Recipients({ status: { peers: [peer], lastIndex: 100 } } as unknown as RaftNode);
  const awaits = (second: number, offset: number, match = 0) => {
    peer.match = match;
    recipients.note({ to: 'b', offset } as ChunkRequest, second * 1000);
    return recipients.isAwaited(second * 1000);
  };
  expect([awaits(0, 0), awaits(1, 5), awaits(20, 5), awaits(21, 6)]).toEqual([false, true, false, true]);
  expect([awaits(40, 6, 50), awaits(60, 6, 50), awaits(61, 6, 70), awaits(62, 6, 100)]).toEqual([
    true,
    false,
    true,
    false,
  ]);
});
