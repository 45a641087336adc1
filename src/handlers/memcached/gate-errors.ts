/** Error replies to memcached requests that the gate (acceptor/scheduling/gate.ts) or the log refuses. */
import type { Command } from '../../commands/table.js';
import { PROTOCOL_MEMCACHED_BINARY } from '../../engine/layout/batch.js';
import { MC_BITS, MC_QUIET } from '../../engine/layout/memcached.js';
import type { AcceptorReply } from '../../acceptor/turn/acceptor-requests.js';
import { failure, readRequest } from './binary.js';

const FULL = 'SERVER_ERROR out of memory storing object\r\n';

/** `error` is a RESP error such as OOM or LOADING. The command must be one that takes a key. */
export function refusedReply(
  error: string,
  protocol: number,
  { name }: Command,
  args: readonly Uint8Array[],
): AcceptorReply {
  if (protocol === PROTOCOL_MEMCACHED_BINARY) return [failure(readRequest(args), error)];
  const options = args[1] as Uint8Array;
  const bits = new DataView(options.buffer, options.byteOffset, options.byteLength).getUint32(MC_BITS, true);
  // `noreply` suppresses errors, but the `q` flag of a meta command does not.
  if ((bits & MC_QUIET) !== 0 && !name.startsWith('mc|meta|')) return [];
  return [Buffer.from(error.startsWith('OOM') ? FULL : `SERVER_ERROR ${error}\r\n`)];
}
