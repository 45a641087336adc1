/** CLIENT KILL: the old form with an address, and the form with filters, all of which must match. */

import { latin1Of } from '../../../acceptor/acl/latin1.js';
import type { Client } from '../../../acceptor/clients/client.js';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { ownValue } from '../../../base/own.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { choice, integerOf, limitOptions, SYNTAX_ERROR } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import { endClients } from './end-client.js';
import { clientType, typeOf } from './list.js';

type Parts = Environment & RequestParts & SchedulingParts & ClientParts;

type Filter = (client: Client) => boolean;

const NO_ID = new Failure('ERR client-id should be greater than 0');
const NO_AGE = new Failure('ERR maxage is not an integer or out of range');

/** Filter factories by name. Each takes one argument and throws a Failure if it is invalid. */
const FILTERS: Readonly<Record<string, (word: string, context: CommandContext<Parts>) => Filter>> = {
  id: (word) => {
    const id = integerOf(word, NO_ID, 1);
    return (client) => client.id === id;
  },
  addr: (word) => (client) => client.address === word,
  laddr: (word) => (client) => client.localAddress === word,
  type: (word) => {
    const type = clientType(word);
    return (client) => typeOf(client) === type;
  },
  user: (word, { server }) => {
    if (server.access.users.get(latin1Of(word)) === undefined) throw new Failure(`ERR No such user '${word}'`);
    return (client) => client.user === word;
  },
  skipme: (word, context) => {
    const skips = choice(word, 'yes', 'no');
    return (client) => !skips || client !== context.client;
  },
  maxage: (word, { server }) => {
    const seconds = integerOf(word, NO_AGE);
    if (seconds <= 0) throw new Failure('ERR maxage should be greater than 0');
    return (client) => server.elapsed() - client.since >= seconds * 1000;
  },
};

function readFilters(context: CommandContext<Parts>): readonly Filter[] {
  const { words } = context;
  limitOptions(words);
  const filters: Filter[] = [];
  let choosesSelf = false;
  let choosesOne = false;
  for (let i = 0; i < words.length; i += 2) {
    const name = (words[i] as string).toLowerCase();
    const value = words[i + 1];
    const filter = ownValue(FILTERS, name);
    if (filter === undefined || value === undefined) throw SYNTAX_ERROR;
    choosesSelf ||= name === 'skipme';
    choosesOne ||= name === 'id' || name === 'addr';
    filters.push(filter(value, context));
  }
  // A link has the requests of another node's clients, or the cluster's own.
  if (!choosesOne) filters.push((client) => !client.isLink);
  return choosesSelf ? filters : [...filters, (client) => client !== context.client];
}

function killAll(context: CommandContext<Parts>, filters: readonly Filter[]): Steps<number> {
  const { server, client: self } = context;
  return endClients(context, (client) => {
    if (!filters.every((meets) => meets(client))) return false;
    server.log.verbose('a client was killed', { id: client.id, address: client.address, by: self.id });
    return true;
  });
}

function* kill(context: CommandContext<Parts>): Steps<Answer> {
  const { words } = context;
  if (words.length > 1) return yield* killAll(context, readFilters(context));
  const killed = yield* killAll(context, [(client) => client.address === words[0]]);
  return killed === 0 ? new Failure('ERR No such client') : OK;
}

export const CLIENT_KILL_HANDLERS: Handlers<Parts> = { 'client|kill': inSlices(kill) };
