/** GROUP JOIN, DRAIN and FORGET. */
import { OK, Verbatim } from '../../../message/value.js';
import { parseGroupId } from '../../../partition/parse.js';
import type { ClusterParts } from '../../cluster/parts.js';
import { parseJoinRequest } from '../../groups/membership/join-protocol.js';
import type { Answer, CommandContext, Handlers } from '../../handler.js';
import { SYNTAX_ERROR } from '../arguments.js';

type Context = CommandContext<ClusterParts>;

/** Whether `flag` follows the first argument. Throws if anything else does. */
function hasFlag([, ...rest]: readonly string[], flag: string): boolean {
  if (rest.length > 1 || (rest[0] ?? flag).toLowerCase() !== flag) throw SYNTAX_ERROR;
  return rest.length === 1;
}

async function join({ server, words }: Context): Promise<Answer> {
  return new Verbatim(JSON.stringify(await server.groups.membership.join(parseJoinRequest(words[0] as string))));
}

async function drain({ server, words }: Context): Promise<Answer> {
  await server.groups.membership.drain(words[0] as string, !hasFlag(words, 'undo'));
  return OK;
}

async function forget({ server, words }: Context): Promise<Answer> {
  await server.groups.membership.forget(parseGroupId(words[0] as string), hasFlag(words, 'here'));
  return OK;
}

export const MEMBER_HANDLERS: Handlers<ClusterParts> = {
  'group|drain': drain,
  'group|forget': forget,
  'group|join': join,
};
