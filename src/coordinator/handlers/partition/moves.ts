/** GROUP MOVE and CANCEL, and the requests that a move's source sends to its target (partition/moves.ts). */
import { setTimeout as after } from 'node:timers/promises';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import { OK, Verbatim } from '../../../rings/messages/value.js';
import { parseBins, parseCount, parseGroupId } from '../../partition/protocol/parse.js';
import type { MoveId } from '../../partition/protocol/state.js';
import type { ClusterParts } from '../../topology/parts.js';

type Context = CommandContext<ClusterParts & Environment>;

/** The longest wait for this node's clock to reach the source's. */
const SKEW_MS = 250;

function moveOf([from = '', number = '']: readonly string[]): MoveId {
  return { from: parseGroupId(from), number: parseCount(number) };
}

function move({ server, words: [to = '', ...bins] }: Context): Promise<Answer> {
  return server.groups.move(parseGroupId(to), parseBins(bins));
}

/** Replies with the number of cancelled moves. */
async function cancel({ server: { groups }, words: [word = ''] }: Context): Promise<Answer> {
  const number = parseCount(word);
  const { outgoing } = groups.state ?? {};
  if (outgoing?.number !== number || outgoing.phase === 'sealed') return 0;
  await groups.propose({ type: 'cancel', number });
  // The move may have ended before this entry.
  return groups.state?.map.claims[outgoing.bins[0] as number]?.owner === groups.state?.id ? 1 : 0;
}

function begin({ server, words }: Context): Promise<Answer> {
  const [, , epoch = '', ...bins] = words;
  if (server.groups.standing.isLost(moveOf(words).from)) throw new Error('the source is given up');
  if (server.groups.membership.isStopping) throw new Error('this node stops');
  return server.groups.moves.importer.begin({ ...moveOf(words), epoch: parseCount(epoch), bins: parseBins(bins) });
}

async function load({ server, client, args }: Context): Promise<Answer> {
  const [word, chunk, ...rest] = args as [Uint8Array, Uint8Array, ...Uint8Array[]];
  const token = parseCount(Buffer.from(word).toString());
  const { moves } = server.groups;
  if (Buffer.concat(rest).toString().toUpperCase() !== 'AHEAD') throw new Error('syntax error');
  // The request's memory is free once it is answered.
  await moves.loadAhead(client, token, new Uint8Array(chunk));
  return OK;
}

async function decide({ server, words }: Context, accepts: boolean): Promise<Answer> {
  return new Verbatim(JSON.stringify(await server.groups.moves.importer.decide(moveOf(words), accepts)));
}

async function accept(context: Context): Promise<Answer> {
  // A key that has expired at the source must not be seen again here.
  const behind = parseCount(context.words[2] as string) - context.server.now();
  if (behind > 1) await after(Math.min(behind, SKEW_MS));
  return decide(context, !context.server.groups.standing.isLost(moveOf(context.words).from));
}

export const MOVE_HANDLERS: Handlers<ClusterParts & Environment> = {
  'group|accept': accept,
  'group|cancel': cancel,
  'group|import': begin,
  'group|load': load,
  'group|move': move,
  'group|refuse': (context) => decide(context, false),
};
