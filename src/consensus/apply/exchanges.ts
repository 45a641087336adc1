/**
 * Regroups a log entry's batches by exchange. The writer may have split one MSET over several sections. Routing them
 * together keeps its parts on the same side of any local change, during which clients can read.
 */
import { BATCH_CONNECTION, BATCH_EXCHANGE } from '../../engine/layout/batch.js';
import { eachBatch } from '../../rings/messages/frames.js';
import { readSections } from '../../rings/messages/log-entry.js';

interface Batch {
  readonly at: number;
  readonly exchange: Exchange;
  /** The next batch of its section. */
  next: Batch | undefined;
}

interface Exchange {
  /** The exchange's batches that are next in their sections, and the number of its batches further back. */
  ready: Batch[];
  blocked: number;
}

/** Yields the byte offsets of each exchange's batches, at most one from a section. Every section keeps its order. */
export function* exchangesOf(data: Uint8Array): Generator<readonly number[]> {
  const begun = new Set<Exchange>();
  const complete: Exchange[] = [];
  const reach = (batch: Batch | undefined): void => {
    if (batch === undefined) return;
    const { exchange } = batch;
    exchange.ready.push(batch);
    if (--exchange.blocked === 0) complete.push(exchange);
    else begun.add(exchange);
  };
  for (const first of linkSections(data)) reach(first);
  for (;;) {
    // None is complete if an exchange has two batches in one section. It then goes in parts.
    const exchange = complete.pop() ?? begun.values().next().value;
    if (exchange === undefined) return;
    const { ready } = exchange;
    exchange.ready = [];
    begun.delete(exchange);
    yield ready.map(({ at }) => at);
    for (const { next } of ready) reach(next);
  }
}

/** Returns the first batch of each section. */
function linkSections(data: Uint8Array): Batch[] {
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
  const exchanges = new Map<number, Exchange>();
  const firsts: Batch[] = [];
  for (const { start, end } of readSections(data)) {
    let last: Batch | undefined;
    eachBatch(data, start, end, (at) => {
      const id = view.getUint32(at + BATCH_CONNECTION, true) * 2 ** 32 + view.getUint32(at + BATCH_EXCHANGE, true);
      const exchange = exchanges.get(id) ?? { ready: [], blocked: 0 };
      if (exchange.blocked++ === 0) exchanges.set(id, exchange);
      const batch = { at, exchange, next: undefined };
      if (last === undefined) firsts.push(batch);
      else last.next = batch;
      last = batch;
    });
  }
  return firsts;
}
