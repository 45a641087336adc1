/** CLUSTER MIGRATION: moves of bins, as tasks of Redis 8.4. A move's source runs it and keeps its report. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Reply } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { BIN_SLOTS } from '../../../engine/layout/placement.js';
import { Failure, type Value } from '../../../rings/messages/value.js';
import type { GroupsDocument } from '../../partition/document.js';
import { failureOfGroup } from '../../partition/everywhere/everywhere.js';
import { CANCELLED } from '../../partition/protocol/changes.js';
import { binOf, findGroup, type GroupId, liveGroups, slotRanges } from '../../partition/protocol/map.js';
import type { MoveReport } from '../../partition/protocol/report.js';
import type { MoveId } from '../../partition/protocol/state.js';
import { limitOptions, SYNTAX_ERROR } from '../../request/arguments.js';
import type { ClusterParts } from '../../topology/parts.js';
import { waiting } from '../partition/everywhere/helpers.js';
import { inCluster, slotRangeOf } from './helpers.js';

const ID_DIGITS = 40;

function idOf({ from, number }: MoveId): string {
  return from + number.toString(16).padStart(ID_DIGITS - from.length, '0');
}

function askSource({ groups, everywhere }: ClusterParts, group: GroupId, ...words: Word[]): Promise<Reply> {
  return groups.links
    .callGroup(group, ['GROUP', ...words], { purpose: 'migration', timeoutMs: everywhere.timeoutMs })
    .catch((error) => Promise.reject(failureOfGroup(group, error, words[0] !== 'STATUS')));
}

function binsOfRanges(words: readonly string[]): number[] {
  if (words.length % 2 !== 0) throw new Failure("ERR wrong number of arguments for 'cluster|migration' command");
  const bins: number[] = [];
  for (let i = 0; i < words.length; i += 2) {
    const [first, last] = slotRangeOf(words[i], words[i + 1]);
    const [low, high] = [binOf(0, first), binOf(0, last)];
    const whole = `${low * BIN_SLOTS} ${(high + 1) * BIN_SLOTS - 1}`;
    if (whole !== `${first} ${last}`)
      throw new Failure(`ERR slots move in bins of ${BIN_SLOTS}: the range that covers ${first} ${last} is ${whole}`);
    for (let bin = low; bin <= high; bin++) {
      if (bins.includes(bin)) throw new Failure(`ERR Slot ${bin * BIN_SLOTS} specified multiple times`);
      bins.push(bin);
    }
  }
  return bins;
}

async function start(server: ClusterParts, own: GroupId, ranges: readonly string[]): Promise<Answer> {
  const bins = binsOfRanges(ranges);
  const [from = own, another] = server.everywhere.ownersOf(bins);
  if (another !== undefined) return new Failure('ERR slots belong to different source nodes');
  if (from === own) return new Failure('ERR this node is already the owner of the slots');
  return idOf({ from, number: Number(await askSource(server, from, 'MOVE', own, ...bins)) });
}

/** This group's moves, newest first. Of a group that does not answer, its last report counts. */
async function movesOf(server: ClusterParts, own: GroupId): Promise<MoveReport[]> {
  const { groups, everywhere } = server;
  const reports = liveGroups(everywhere.map).map(async ({ id }) => {
    const reply = groups.isUp(id) ? await askSource(server, id, 'STATUS').catch(() => undefined) : undefined;
    const document: GroupsDocument | undefined = reply === undefined ? groups.document() : JSON.parse(String(reply));
    return (document?.moves ?? []).filter(({ from, to }) => from === id && (from === own || to === own));
  });
  return (await Promise.all(reports)).flat().sort((a, b) => b.startMs - a.startMs);
}

/** Parses `ALL` or `ID task-id`. */
function selectorOf([word = '', id, extra]: readonly string[]): (move: MoveId) => boolean {
  if (word.toLowerCase() === 'all' && id === undefined) return () => true;
  if (word.toLowerCase() !== 'id' || id === undefined || extra !== undefined) throw SYNTAX_ERROR;
  return (move) => idOf(move) === id;
}

function stateOf({ phase, error }: MoveReport): string {
  if (phase === 'failed') return error === CANCELLED ? 'canceled' : 'failed';
  return phase === 'done' ? 'completed' : 'in_progress';
}

function describe({ cluster, everywhere }: ClusterParts, own: GroupId, move: MoveReport): Value {
  const masterOf = (group: GroupId): string => cluster.idOf(findGroup(everywhere.map, group)?.leader ?? '');
  const ranges = slotRanges(move.bins).map((range) => range.join('-'));
  return new Map<Value, Value>([
    ['id', idOf(move)],
    ['slots', ranges.join(' ')],
    ['source', masterOf(move.from)],
    ['dest', masterOf(move.to)],
    ['operation', move.to === own ? 'import' : 'migrate'],
    ['state', stateOf(move)],
    ['last_error', move.error],
    ['retries', 0],
    ['create_time', move.startMs],
    ['start_time', move.startMs],
    ['end_time', move.endMs],
    ['write_pause_ms', Math.round(move.heldMs)],
  ]);
}

async function migration({ server, words }: CommandContext<ClusterParts>): Promise<Answer> {
  limitOptions(words);
  const own = server.groups.state?.id;
  const [word = '', ...rest] = words;
  const action = word.toLowerCase();
  if (action === 'import') {
    if (own !== undefined) return start(server, own, rest);
    return new Failure('ERR this cluster is not partitioned: all nodes have all slots');
  }
  if (action !== 'status' && action !== 'cancel') return SYNTAX_ERROR;
  const isSelected = selectorOf(rest);
  if (own === undefined) return action === 'status' ? [] : 0;
  const moves = (await movesOf(server, own)).filter(isSelected);
  if (action === 'status') return moves.map((move) => describe(server, own, move));
  const running = moves.filter(({ endMs }) => endMs === 0);
  const replies = await Promise.all(running.map(({ from, number }) => askSource(server, from, 'CANCEL', number)));
  return replies.filter((reply) => reply === 1).length;
}

export const CLUSTER_MIGRATION_HANDLERS: Handlers<ClusterParts> = inCluster({
  'cluster|migration': (context) => waiting(context, migration(context)),
});
