/** Parses a `/v1/keys/{key}` request for resource.ts and picks its in-process client. */

import { refusalOf } from '../../acceptor/acl/check.js';
import type { User } from '../../acceptor/acl/user.js';
import type { InProcessClient } from '../../acceptor/clients/in-process/client.js';
import type { Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import { type Command, commandByName } from '../../config/commands/table.js';
import type { HttpContext } from '../context.js';
import type { HttpRequest, HttpResponse } from '../messages.js';
import { databaseOf, decodeBytes, type Target } from '../target.js';

export const KEYS_PATH = '/v1/keys/';

export interface KeyRequest {
  readonly context: HttpContext;
  readonly req: HttpRequest;
  readonly res: HttpResponse;
  readonly key: Buffer;
  /** Still percent-encoded. */
  readonly path: string;
  /** The `:verb` suffix of a POST. */
  readonly verb: Verb | undefined;
  readonly query: URLSearchParams | undefined;
  readonly database: number;
  readonly client: InProcessClient;
}

const VERBS = ['increment', 'append', 'expire'] as const;
export type Verb = (typeof VERBS)[number];

/** Throws a Problem if the key or database is invalid. */
export function keyRequestOf(
  context: HttpContext,
  req: HttpRequest,
  res: HttpResponse,
  { path, query }: Target,
  user: User,
): KeyRequest {
  const name = path.slice(KEYS_PATH.length);
  // A key that itself ends in `:verb` must percent-encode the colon.
  const verb = req.method === 'POST' ? VERBS.find((word) => name.endsWith(`:${word}`)) : undefined;
  const key = decodeBytes(verb === undefined ? name : name.slice(0, -verb.length - 1));
  const database = query === undefined ? 0 : databaseOf(query.get('db'), context.server.config.current.databases);
  return { context, req, res, key, path, verb, query, database, client: context.clientForKey(key, database, user) };
}

const PTTL = commandByName('pttl') as Command;

/**
 * Asks along with a write whether the key has a value: 1 or 0. An error is returned, not thrown: only the write's reply
 * says whether the key has changed. A missing right is still thrown.
 */
export function existsBesideWrite({ client, key }: KeyRequest): Promise<Reply> {
  const { user } = client.identity.connection;
  // EXISTS also counts a key that is only leased, but the right to it must suffice.
  const asksTtl = user === undefined || user.isUnrestricted || refusalOf(user, PTTL, [key]) === undefined;
  return client.call([asksTtl ? 'PTTL' : 'EXISTS', key]).then(
    (reply) => (asksTtl ? Number(reply !== -2) : reply),
    (error: ReplyError) => (error.code === 'NOPERM' ? Promise.reject(error) : error),
  );
}
