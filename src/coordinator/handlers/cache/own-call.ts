/** A call through a client of the server's own, on behalf of a command. */
import type { InProcessClient } from '../../../acceptor/clients/in-process/client.js';
import { type Reply, ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { Failure } from '../../../rings/messages/value.js';

/** Strings are returned as bytes. Rejects with the command's Failure, also if a shutdown or CLIENT KILL ends the client. */
export function ownCall(client: InProcessClient, words: readonly Word[]): Promise<Reply> {
  return client.call(words, true).catch((error: Error) => {
    throw new Failure(error instanceof ReplyError ? error.message : 'ERR the command was interrupted');
  });
}
