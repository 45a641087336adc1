/** The memcached replies that are written outside the engine. */

import type { Command } from '../../config/commands/table.js';
import { TEXTS } from '../../config/commands/texts.js';
import { PROTOCOL_MEMCACHED_BINARY } from '../../engine/layout/batch.js';
import {
  MC_BASE64,
  MC_BITS,
  MC_END,
  MC_MODE,
  MC_OPAQUE,
  MC_OPCODE,
  MC_QUIET,
  MC_TIME,
  MC_WITH_KEY,
} from '../../engine/layout/memcached.js';
import {
  BINARY_HEADER,
  BINARY_REPLY,
  BINARY_VERSION,
  STATUS_AUTH,
  STATUS_NO_MEMORY,
  STATUS_NOT_FOUND,
  STATUS_OK,
  STATUS_TEMPORARY,
  STATUS_TOO_LARGE,
  STATUS_UNKNOWN,
} from '../../engine/layout/memcached-binary.js';

const NOTHING = Buffer.alloc(0);

export interface BinaryRequest {
  readonly opcode: number;
  readonly opaque: number;
  readonly quiet: boolean;
  readonly time: number;
  readonly key: string;
  readonly value: Uint8Array;
}

export function readRequest([key = NOTHING, options = NOTHING, value = NOTHING]: readonly Uint8Array[]): BinaryRequest {
  const view = new DataView(options.buffer, options.byteOffset, options.byteLength);
  return {
    opcode: view.getUint32(MC_OPCODE, true),
    opaque: view.getUint32(MC_OPAQUE, true),
    quiet: (view.getUint32(MC_BITS, true) & MC_QUIET) !== 0,
    time: view.getInt32(MC_TIME, true),
    key: Buffer.from(key).toString('latin1'),
    value,
  };
}

export function reply(
  { opcode, opaque }: BinaryRequest,
  status: number,
  value: Uint8Array = NOTHING,
  key = '',
): Buffer {
  const head = Buffer.alloc(BINARY_HEADER);
  head[0] = BINARY_REPLY;
  head[1] = opcode;
  head.writeUInt16BE(key.length, 2);
  head.writeUInt16BE(status, 6);
  head.writeUInt32BE(key.length + value.byteLength, 8);
  // Echo the opaque field byte for byte.
  head.writeUInt32LE(opaque, 12);
  return Buffer.concat([head, Buffer.from(key, 'latin1'), value]);
}

/** The reply for a RESP error such as OOM or LOADING. Quiet commands get it too. */
export function failure(request: BinaryRequest, error: string): Buffer {
  return error.startsWith('OOM')
    ? reply(request, STATUS_NO_MEMORY, Buffer.from('Out of memory'))
    : reply(request, STATUS_TEMPORARY, Buffer.from('Temporary failure'));
}

const FULL = 'SERVER_ERROR out of memory storing object\r\n';

/**
 * Error replies to memcached requests that the gate (acceptor/scheduling/gate.ts) or the log refuses. `error` is a RESP
 * error such as OOM or LOADING. The command must be one that takes a key.
 */
export function refusedReply(
  error: string,
  protocol: number,
  { name }: Command,
  args: readonly Uint8Array[],
): Buffer[] {
  if (protocol === PROTOCOL_MEMCACHED_BINARY) return [failure(readRequest(args), error)];
  const options = args[1] as Uint8Array;
  const bits = new DataView(options.buffer, options.byteOffset, options.byteLength).getUint32(MC_BITS, true);
  // `noreply` suppresses errors, but the `q` flag of a meta command does not.
  if ((bits & MC_QUIET) !== 0 && !name.startsWith('mc|meta|')) return [];
  return [Buffer.from(error.startsWith('OOM') ? FULL : `SERVER_ERROR ${error}\r\n`)];
}

/** Whether more keys of the same `get` follow. */
export function continues({ name }: Command, args: readonly Uint8Array[]): boolean {
  return (name === 'mc|get' || name === 'mc|gat') && ((args[1]?.[MC_BITS] as number) & MC_END) === 0;
}

/** The reply to a read of a key that does not exist. Undefined for any other command. */
export function missReply(command: Command, args: readonly Uint8Array[]): Buffer | undefined {
  if (command.name === 'mc|get') return continues(command, args) ? NOTHING : Buffer.from('END\r\n');
  if (command.name !== 'mc|meta|get' && command.name !== 'mc|binary|get') return undefined;
  const [key, options, flags] = args.map((arg) => Buffer.from(arg)) as [Buffer, Buffer, Buffer];
  const bits = options.readUInt32LE(MC_BITS);
  if ((bits & MC_QUIET) !== 0) return NOTHING;
  if (command.name === 'mc|binary|get') {
    const request = readRequest(args);
    if ((bits & MC_WITH_KEY) !== 0) return reply(request, STATUS_NOT_FOUND, NOTHING, request.key);
    return reply(request, STATUS_NOT_FOUND, Buffer.from(TEXTS.MC_BINARY_NOT_FOUND));
  }
  const shownKey = (bits & MC_BASE64) === 0 ? key.toString('latin1') : `${key.toString('base64')} b`;
  const echoed = flags
    .toString('latin1')
    .split(' ')
    .filter((flag) => /^[Ok]/.test(flag));
  const words = echoed.map((flag) => (flag.startsWith('k') ? ` k${shownKey}` : ` ${flag}`));
  return Buffer.from(`EN${words.join('')}\r\n`, 'latin1');
}

const TEXTS_BY_ID: readonly string[] = Object.values(TEXTS);
const STATUS_TEXTS: Readonly<Record<number, string>> = {
  [STATUS_OK]: '',
  [STATUS_AUTH]: TEXTS.MC_BINARY_AUTH,
  [STATUS_NO_MEMORY]: TEXTS.MC_BINARY_OUT_OF_MEMORY,
  [STATUS_TOO_LARGE]: TEXTS.MC_BINARY_TOO_LARGE,
  [STATUS_UNKNOWN]: TEXTS.MC_BINARY_UNKNOWN,
};

/** The reply that the framer has chosen for a request without a key, such as `version`. Undefined for any other. */
export function constantReply({ keys, name }: Command, [options = NOTHING]: readonly Uint8Array[]): Buffer | undefined {
  if (keys.length !== 0) return undefined;
  const mode = Buffer.from(options).readUInt32LE(MC_MODE);
  if (name === 'mc|text') return Buffer.from(TEXTS_BY_ID[mode] as string);
  const request = readRequest([NOTHING, options]);
  const isVersion = mode === STATUS_OK && request.opcode === BINARY_VERSION;
  const text = isVersion ? TEXTS.MC_BINARY_VERSION : (STATUS_TEXTS[mode] ?? TEXTS.MC_BINARY_INVALID);
  return reply(request, mode, Buffer.from(text));
}
