/** Error replies to memcached requests that the gate refuses (../scheduling/gate.ts). */
import type { Command } from '../../commands/table.js';
import { PROTOCOL_MEMCACHED_BINARY } from '../../engine/layout/batch.js';
import { MC_BITS, MC_QUIET } from '../../engine/layout/memcached.js';
import { STATUS_NO_MEMORY, STATUS_TEMPORARY } from '../../engine/layout/memcached-binary.js';
import type { AcceptorReply } from '../turn/acceptor-requests.js';
import { readRequest, reply } from './binary.js';

const FULL = 'SERVER_ERROR out of memory storing object\r\n';

/** `error` is a RESP error such as OOM or LOADING. The command must be one that takes a key. */
export function refusedReply(
  error: string,
  protocol: number,
  { name }: Command,
  args: readonly Uint8Array[],
): AcceptorReply {
  const isFull = error.startsWith('OOM');
  if (protocol === PROTOCOL_MEMCACHED_BINARY) {
    const status = isFull ? STATUS_NO_MEMORY : STATUS_TEMPORARY;
    return [reply(readRequest(args), status, Buffer.from(isFull ? 'Out of memory' : 'Temporary failure'))];
  }
  const options = args[1] as Uint8Array;
  const bits = new DataView(options.buffer, options.byteOffset, options.byteLength).getUint32(MC_BITS, true);
  // `noreply` suppresses errors, but the `q` flag of a meta command does not.
  if ((bits & MC_QUIET) !== 0 && !name.startsWith('mc|meta|')) return [];
  return [Buffer.from(isFull ? FULL : `SERVER_ERROR ${error}\r\n`)];
}
