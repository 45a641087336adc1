/**
 * With a log, a key that is due may yet be renewed by an entry that the shard has not seen. The acceptor delays the
 * reads that could meet such a key (acceptor/replication/reads/safe-time.ts), but a key can also become due between
 * that check and the read. The read then runs at the last moment of the key's life, which was after its arrival.
 */
import { connection, frameVersion, now, setNow } from "../command/context";
import { SAFE_TIME } from "../layout/control";
import { CONTROL } from "../layout/memory";
import { state } from "../state";
import { nextExpiryAfter } from "./next-expiry";

/** Call in a frozen command, for an item that can expire. It may set the time back, for the rest of the batch. */
export function stayBeforeExpiry(item: usize): void {
  const safeMs = max(<i64>load<f64>(CONTROL + SAFE_TIME), state().logMs);
  if (safeMs >= now || connection == 0 || frameVersion() != 0) return;
  const next = nextExpiryAfter(item, safeMs);
  if (next != 0 && next <= now) setNow(next - 1);
}
