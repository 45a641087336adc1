/** Requests of memcached's clients that are not taken now (gate.ts), in the words of their protocols. */
import type { Command } from '../../commands/table.js';
import { PROTOCOL_MEMCACHED_BINARY } from '../../engine/layout/batch.js';
import { MC_BITS, MC_QUIET } from '../../engine/layout/memcached.js';
import { STATUS_NO_MEMORY, STATUS_TEMPORARY } from '../../engine/layout/memcached-binary.js';
import type { LocalReply } from '../turn/acceptor-requests.js';
import { readRequest, reply } from './binary.js';

const FULL = 'SERVER_ERROR out of memory storing object\r\n';

/** `error` is RESP's: OOM or LOADING; the command is one with a key. */
export function refusedReply(
  error: string,
  protocol: number,
  { name }: Command,
  args: readonly Uint8Array[],
): LocalReply {
  const isFull = error.startsWith('OOM');
  if (protocol === PROTOCOL_MEMCACHED_BINARY) {
    const status = isFull ? STATUS_NO_MEMORY : STATUS_TEMPORARY;
    return [reply(readRequest(args), status, Buffer.from(isFull ? 'Out of memory' : 'Temporary failure'))];
  }
  const options = args[1] as Uint8Array;
  const bits = new DataView(options.buffer, options.byteOffset, options.byteLength).getUint32(MC_BITS, true);
  // `q` of a meta command keeps errors; `noreply` keeps nothing.
  if ((bits & MC_QUIET) !== 0 && !name.startsWith('mc|meta|')) return [];
  return [Buffer.from(isFull ? FULL : `SERVER_ERROR ${error}\r\n`)];
}
