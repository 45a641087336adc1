/**
 * With a log, a key that is due may yet be renewed by an entry that the shard has not seen. The acceptor delays the
 * reads that could meet such a key (acceptor/replication/reads/safe-time.ts), but a key can also become due between
 * that check and the read. The read then runs at a moment of the key's life, which lasted beyond its arrival.
 */
import { isFrozen, now, safeTimeApplies, setNow } from "../command/context";
import { SAFE_TIME } from "../layout/control";
import { CONTROL } from "../layout/memory";
import { state } from "../state";
import { nextExpiryAfter } from "./next-expiry";

/** The time by which the running command may take keys for expired. */
export function decidedNow(): i64 {
  if (!isFrozen || !safeTimeApplies) return now;
  return min(now, max(<i64>load<f64>(CONTROL + SAFE_TIME), state().logMs));
}

/** Call for an item that can expire. If it has to, it sets the time back for the rest of the batch. */
export function stayBeforeExpiry(item: usize): void {
  const decided = decidedNow();
  if (decided == now) return;
  const next = nextExpiryAfter(item, decided);
  if (next != 0 && next <= now) setNow(next - 1);
}
