/**
 * SYNC, PSYNC and REPLCONF, for tools that download a snapshot, such as `redis-cli --rdb`. No stream of writes follows
 * the snapshot. So a replica is refused, and every other client is disconnected after the last byte.
 */

import { randomBytes } from 'node:crypto';
import type { Client } from '../../../acceptor/clients/client.js';
import { type Answer, type CommandContext, type Handlers, NO_REPLY } from '../../../acceptor/clients/handler.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { Download, PersistenceParts } from '../../../acceptor/persistence.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { isDiskless } from '../../../config/index.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { SYNTAX_ERROR } from '../../request/arguments.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { FunctionParts } from '../../transactions/functions/libraries.js';
import { writePayload } from '../../transactions/functions/payload.js';
import { refusalOfPartialFile } from './save.js';

type Parts = Environment & PersistenceParts & SchedulingParts & FunctionParts & ClusterParts;

const NO_REPLICAS = new Failure(
  'ERR ringshard sends snapshots (redis-cli --rdb), but no stream of writes: it cannot have Redis replicas',
);
const NEEDS_MARKS = new Failure(
  'ERR with cluster-storage memory, the size of a snapshot is not known ahead: send REPLCONF capa eof first',
);
/** The end of an RDB file without a checksum. */
const FILE_END = Buffer.from('ff0000000000000000', 'hex');
const TICK_MS = 1000;
/** A client that reads nothing for this many ticks is disconnected, which frees its file. */
const STALLED_TICKS = 60;

/** What a client has said with REPLCONF. */
interface Announced {
  isReplica?: boolean;
  wantsSnapshotOnly?: boolean;
  /** `capa eof`: the client accepts a snapshot between two EOF marks, without a length prefix. */
  takesMarks?: boolean;
  /** All that the snapshot should contain: 'functions', or '' for nothing. */
  filter?: string;
}

const ANNOUNCED = new WeakMap<Client, Announced>();

function replconf({ client, words }: CommandContext): Answer {
  if (words.length % 2 !== 0) return SYNTAX_ERROR;
  const announced = ANNOUNCED.getOrInsert(client, {});
  for (let i = 0; i < words.length; i += 2) {
    const option = (words[i] as string).toLowerCase();
    const value = words[i + 1] as string;
    if (option === 'ack' || option === 'getack') return NO_REPLY;
    const refusal = announce(announced, option, value);
    if (refusal !== undefined) return refusal;
  }
  return OK;
}

function announce(announced: Announced, option: string, value: string): Failure | undefined {
  if (option === 'listening-port') {
    announced.isReplica = true;
  } else if (option === 'rdb-only') {
    if (value !== '0' && value !== '1') return new Failure('ERR value is out of range, value must between 0 and 1');
    announced.wantsSnapshotOnly = value === '1';
  } else if (option === 'rdb-filter-only') {
    if (!/^(functions)?$/i.test(value)) return new Failure(`ERR Unsupported rdb-filter-only option: ${value}`);
    announced.filter = value;
  } else if (option === 'capa') {
    announced.takesMarks ||= value.toLowerCase() === 'eof';
  } else if (option !== 'ip-address') {
    return new Failure(`ERR Unrecognized REPLCONF option: ${option}`);
  }
  return undefined;
}

async function sync(context: CommandContext<Parts>): Promise<Answer> {
  const { server, client, connection, command } = context;
  const { isReplica, wantsSnapshotOnly, takesMarks, filter } = ANNOUNCED.get(client) ?? {};
  const isPartial = command.name === 'psync';
  // A program that downloads the file expects nothing before or after it.
  const getsMessages = client.isMonitor || client.isSubscribed || client.tracking !== undefined;
  if (getsMessages) return new Failure('ERR SYNC needs a connection of its own');
  // A replica whose PSYNC is refused tries SYNC.
  if ((isPartial || isReplica) && !wantsSnapshotOnly) return NO_REPLICAS;
  if (isDiskless(server.config.current) && !takesMarks && filter === undefined) return NEEDS_MARKS;
  // `ringshard backup` sends PSYNC, and does so to each group.
  const refusal = isPartial || filter !== undefined ? undefined : refusalOfPartialFile(context);
  if (refusal !== undefined) return refusal;
  const preamble = isPartial ? `+FULLRESYNC ${randomBytes(20).toString('hex')} 0\r\n` : '';
  const began = server.elapsed();
  try {
    if (filter !== undefined) await sendWithoutKeys(server, connection, preamble, filter !== '');
    else await sendSnapshot(server, connection, preamble);
    connection.endAfterReply();
    return NO_REPLY;
  } catch (error) {
    const { message } = error as Error;
    server.log.warning(`A snapshot was not sent: ${message}`, {
      address: client.address,
      action: "check free space in 'dir' and the client's connection; then download again",
    });
    return new Failure(`ERR ${message}`);
  } finally {
    context.waited = server.elapsed() - began;
  }
}

async function sendWithoutKeys(
  server: Parts,
  connection: Connection,
  preamble: string,
  hasLibraries: boolean,
): Promise<void> {
  const payload = await server.slices.run(writePayload(hasLibraries ? server.libraries.sources : []));
  const records = payload.slice(0, -1);
  const file = [Buffer.from(records.length === 0 ? 'REDIS0009' : 'REDIS0010'), ...records, FILE_END];
  connection.reply([Buffer.from(`${preamble}$${file.reduce((sum, { length }) => sum + length, 0)}\r\n`), ...file]);
}

async function sendSnapshot({ withSnapshot }: Parts, connection: Connection, preamble: string): Promise<void> {
  const gone = new AbortController();
  // Empty lines keep the client from timing out, and reveal that it has left.
  const waiting = setInterval(
    () => (connection.closed ? gone.abort() : connection.reply([Buffer.from('\n')])),
    TICK_MS,
  );
  try {
    await withSnapshot(gone.signal, (download) => {
      clearInterval(waiting);
      return sendDownload(connection, download, preamble);
    });
  } finally {
    clearInterval(waiting);
  }
}

async function sendDownload(connection: Connection, { size, chunks }: Download, preamble: string): Promise<void> {
  const mark = randomBytes(20).toString('hex');
  connection.sendPieces([Buffer.from(`${preamble}$${size ?? `EOF:${mark}`}\r\n`)], true);
  try {
    for await (const chunk of chunks) {
      connection.sendPieces([chunk], true);
      if (!(await drained(connection))) throw new Error('the client has stopped reading');
    }
    if (size === undefined) connection.sendPieces([Buffer.from(mark)], true);
  } catch (error) {
    // An error reply would be taken for a part of the file.
    connection.socket.destroy();
    throw error;
  } finally {
    connection.sendPieces([], false);
  }
}

/** Resolves to false if the client leaves or stalls first. */
async function drained(connection: Connection): Promise<boolean> {
  for (let ticks = 0; ticks < STALLED_TICKS && !connection.closed; ticks++) {
    if (connection.output.isDrained) return true;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      timer = setTimeout(resolve, TICK_MS);
      connection.output.whenDrained(resolve);
    });
    clearTimeout(timer);
  }
  return false;
}

export const SYNC_HANDLERS: Handlers<Parts> = { replconf, sync, psync: sync };
