/**
 * With a log, a key that is due may yet be renewed by an entry that the shard has not seen. The acceptor delays the
 * reads that could meet such a key (acceptor/replication/reads/safe-time.ts), but a key can also become due between
 * that check and the read. The read then runs at a moment of the key's life, which lasted beyond its arrival.
 */
import { connection, frame, frameVersion, isFrozen, now, setNow } from "../command/context";
import { isEachKey } from "../job/filter";
import { SAFE_TIME } from "../layout/control";
import { CONTROL } from "../layout/memory";
import { state } from "../state";
import { nextExpiryAfter } from "./next-expiry";

/** The time by which the running command may take keys for expired. */
export function decidedNow(): i64 {
  if (!isFrozen || frameVersion() != 0) return now;
  return min(now, max(<i64>load<f64>(CONTROL + SAFE_TIME), state().logMs));
}

/** Call for an item that can expire. If it has to, it sets the time back for the rest of the batch. */
export function stayBeforeExpiry(item: usize): void {
  const decided = decidedNow();
  // Of the acceptor's own requests, only those that it has divided for a client have been checked.
  if (decided == now || (connection == 0 && !isEachKey(frame))) return;
  const next = nextExpiryAfter(item, decided);
  if (next != 0 && next <= now) setNow(next - 1);
}
