/** GET, LEN and RESET of SLOWLOG and COMMANDLOG. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { SlowEntry, SlowLog } from '../../../acceptor/stats/slow-log.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { integerOf, wrongArguments } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import { arrayOf } from '../../request/long-reply.js';

type Parts = RequestParts & SchedulingParts & StatsParts;

const DEFAULT_COUNT = 10;
const BAD_COUNT = new Failure('ERR count should be greater than or equal to -1');

/** COMMANDLOG names the log in its last argument. */
function logOf({ server, command, words }: CommandContext<Parts>): SlowLog {
  const type = command.container === 'slowlog' ? 'slow' : words.at(-1)?.toLowerCase();
  if (type === 'slow') return server.slowLog;
  if (type === 'large-request') return server.measures.largeRequests;
  if (type === 'large-reply') return server.measures.largeReplies;
  throw new Failure('ERR type should be one of the following: slow, large-request, large-reply');
}

function* get(context: CommandContext<Parts>): Steps<Answer> {
  const { command, words } = context;
  if (command.container === 'slowlog' && words.length > 1) return wrongArguments(context);
  const count = words.length === 0 ? DEFAULT_COUNT : integerOf(words[0], BAD_COUNT, -1);
  const log = logOf(context);
  return yield* arrayOf(context, log.newest(count < 0 ? log.length : count), entryReply);
}

function entryReply({ id, at, amount, words, address, name }: SlowEntry) {
  return [id, at, Math.floor(amount), words, address, name];
}

function reset(context: CommandContext<Parts>): Answer {
  logOf(context).clear();
  return OK;
}

export const SLOWLOG_HANDLERS: Handlers<Parts> = {
  'slowlog|get': inSlices(get),
  'slowlog|len': (context) => logOf(context).length,
  'slowlog|reset': reset,
  'commandlog|get': inSlices(get),
  'commandlog|len': (context) => logOf(context).length,
  'commandlog|reset': reset,
};
