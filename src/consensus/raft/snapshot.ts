/** Chunked snapshot transfer to nodes whose next entry the leader has compacted (section 5.3). */
import { assert } from '../../base/assert.js';
import type { Core, Leadership } from './core.js';
import { acceptAppend } from './follow.js';
import type { SnapshotChunk, SnapshotReply } from './message.js';
import { NEVER, type Progress } from './progress.js';

/** Tells the driver how far the node is: whenever that changes, and again after an election timeout. */
export function maybeRequestChunk(core: Core, peer: Progress): void {
  const { log, tick, options, term } = core;
  // Start over if a newer snapshot has replaced the one being sent.
  if (peer.snapshot?.index !== log.view.snapshot.index) peer.becomeSnapshot(log.view.snapshot);
  if (peer.snapshot === undefined || tick - peer.chunkTick < options.electionTicks) return;
  peer.chunkTick = tick;
  core.chunks.push({ to: peer.id, term, meta: peer.snapshot, offset: peer.received });
}

export function handleSnapshotReply({ peers }: Leadership, { from, index, received }: SnapshotReply): void {
  const peer = peers.all.get(from);
  if (peer?.state !== 'snapshot' || peer.snapshot?.index !== index || peer.received === received) return;
  peer.received = received;
  peer.chunkTick = NEVER;
}

/** The follower's side. The chunk must be of the current term. */
export function handleSnapshotChunk(core: Core, message: SnapshotChunk): void {
  const { log } = core;
  const { meta, from: to, offset, data } = message;
  if (meta.index <= log.committed) {
    acceptAppend(core, to, log.committed);
    return;
  }
  if (log.matches(meta.index, meta.term)) {
    // The log already has everything that the snapshot covers.
    log.commitTo(meta.index);
    acceptAppend(core, to, meta.index);
    return;
  }
  const receiving = receivingOf(core, message);
  const isNext = offset === receiving.bytes;
  // A batch has chunks of only one snapshot. The leader will resend this one.
  if (isNext && offset === 0 && core.chunk !== undefined) return;
  if (isNext) {
    receiving.bytes += data.byteLength;
    core.chunk ??= { meta, offset, pieces: [] };
    assert(core.chunk.meta.index === meta.index, 'a batch has chunks of only one snapshot');
    core.chunk.pieces.push(data);
  }
  if (isNext && message.isLast) {
    install(core, message);
    return;
  }
  const { id: from, term } = core;
  const reply: SnapshotReply = { type: 'snapshot-reply', from, to, term, index: meta.index, received: receiving.bytes };
  core.durable.push(reply);
}

/** The transfer that this chunk belongs to. Starts a new one if necessary. */
function receivingOf(core: Core, { from, meta: { index, term } }: SnapshotChunk): NonNullable<Core['receiving']> {
  const { receiving } = core;
  if (receiving?.from === from && receiving.index === index && receiving.term === term) return receiving;
  core.receiving = { from, index, term, bytes: 0 };
  return core.receiving;
}

function install(core: Core, { meta, from }: SnapshotChunk): void {
  core.receiving = undefined;
  core.log.restore(meta);
  core.history.restore(meta);
  acceptAppend(core, from, meta.index);
}
