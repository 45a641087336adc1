/** Routes a connection's parked request (long-locks.ts) again. */
import { CONN_FLAGS, CONN_MEMCACHED, FRAMED_ALL, FRAMED_FULL } from "../layout/connection";
import { routeMemcached } from "./memcached/frame";
import { resumeRequest } from "./request";
import { routeRequest } from "./route";
import { beginFraming, closeBatches } from "./staging";

/** Like `frameResp`, but consumes no input: the host resumes at `start`. Never returns FRAMED_ALL. */
export function routeParked(connection: usize, id: u32, start: usize): u32 {
  beginFraming(connection, id).stoppedAt = <u32>start;
  resumeRequest(connection);
  const isMemcached = (load<u16>(connection, CONN_FLAGS) & CONN_MEMCACHED) != 0;
  const result = isMemcached ? routeMemcached(connection) : routeRequest(connection);
  closeBatches();
  return result == FRAMED_ALL ? FRAMED_FULL : result;
}
