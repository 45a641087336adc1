/** GROUP JOIN, DRAIN and FORGET. */
import { OK, Verbatim } from '../../message/value.js';
import { parseGroupId } from '../../partition/protocol/parse.js';
import type { ClusterParts } from '../../cluster/parts.js';
import { parseJoinRequest } from '../../partition/membership/join-protocol.js';
import type { Answer, CommandContext, Handlers } from '../../clients/handler.js';
import { SYNTAX_ERROR } from '../../request/arguments.js';

type Context = CommandContext<ClusterParts>;

/** The one of `flags` that follows the first argument, if any. Throws if anything else does. */
function flagOf<Flag extends string>([, ...rest]: readonly string[], ...flags: Flag[]): Flag | undefined {
  const flag = flags.find((one) => one === rest[0]?.toUpperCase());
  if (rest.length > (flag === undefined ? 0 : 1)) throw SYNTAX_ERROR;
  return flag;
}

async function join({ server, words }: Context): Promise<Answer> {
  return new Verbatim(JSON.stringify(await server.groups.membership.join(parseJoinRequest(words[0] as string))));
}

async function drain({ server, words }: Context): Promise<Answer> {
  await server.groups.membership.drain(words[0] as string, flagOf(words, 'UNDO', 'REPLACE'));
  return OK;
}

async function forget({ server, words }: Context): Promise<Answer> {
  await server.groups.membership.forget(parseGroupId(words[0] as string), flagOf(words, 'HERE', 'CHECK'));
  return OK;
}

export const MEMBER_HANDLERS: Handlers<ClusterParts> = {
  'group|drain': drain,
  'group|forget': forget,
  'group|join': join,
};
