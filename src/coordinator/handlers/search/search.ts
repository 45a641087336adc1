/**
 * FT.SEARCH and FT.INFO outside transactions and scripts, which have transactions/session/search.ts. They never enter
 * the log: in a pipeline they wait for the replies to the connection's earlier writes.
 */

import type { Answer, CommandContext } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { ACCESS_READ } from '../../../engine/layout/rights.js';
import { LongWriter } from '../../request/long-reply.js';
import type { ByteString } from '../../search/definition.js';
import { type Inquiry, ReplyReader, type Round } from '../../search/inquiry.js';
import type { Part } from '../../search/plan.js';
import { inquiryOf, OTHER_DATABASE, wordsOf } from '../../search/reads.js';
import { askGroups, definitionInCluster } from './groups.js';
import { untilClientLeaves } from './leaving.js';
import { askShards, currentIndex, type ShardParts } from './shards.js';

type Context = CommandContext<ShardParts & Environment & ClientParts>;

function* merge(
  inquiry: Inquiry,
  round: Round,
  replies: readonly Buffer[],
  writer: LongWriter,
): Steps<Round | undefined> {
  const parts: Part[] = [];
  for (const reply of replies) parts.push(yield* new ReplyReader(reply).part());
  return yield* inquiry.reply(round, parts, writer);
}

export async function readIndex(context: Context): Promise<Answer> {
  const { server, connection, command } = context;
  if (server.acceptor.records.database(connection) !== 0) return OTHER_DATABASE;
  const words = wordsOf(context.args);
  const name = words[0] as ByteString;
  const index = server.groups.isPartitioned ? undefined : await currentIndex(context, name);
  const definition = index?.definition ?? (await definitionInCluster(context, name));
  const refusal = server.access.prefixRefusal(connection, command, definition.prefixes, ACCESS_READ);
  if (refusal !== undefined) return refusal;
  const inquiry = inquiryOf(command, definition, words);
  const writer = new LongWriter(context);
  await untilClientLeaves(context, inquiry, async (signal) => {
    for (let round: Round | undefined = inquiry.firstRound; round !== undefined;) {
      const replies: Buffer[] = await (index === undefined
        ? askGroups(context, definition, words, round, signal)
        : askShards(context, command, index, inquiry.plan(round, 1 / server.ports.length), signal));
      round = await server.slices.run(merge(inquiry, round, replies, writer), context);
    }
  });
  return writer.end('');
}
