/** SCRIPT KILL, FUNCTION KILL. A script that writes holds up its whole group, so any node of that can end it. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { PeerQuestions } from '../../../acceptor/replication/peers/peer-questions.js';
import { OK } from '../../../rings/messages/value.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { UnitParts } from '../../transactions/parts.js';
import { type Kind, NOT_BUSY } from '../../transactions/scripts/long-scripts.js';

type Parts = UnitParts & Pick<ClusterParts, 'replication'>;

const KINDS: readonly Kind[] = ['SCRIPT', 'FUNCTION'];
/** An answer that is not empty says that a script was killed. */
const topicOf = (kind: Kind): string => `${kind.toLowerCase()}-kill`;

async function kill(context: CommandContext<Parts>, kind: Kind): Promise<Answer> {
  const { executor, replication } = context.server;
  const since = performance.now();
  const refusal = await executor.long.kill(kind);
  const answers = refusal === NOT_BUSY ? await replication()?.peers.ask(topicOf(kind), new Uint8Array(0)) : undefined;
  context.waited = performance.now() - since;
  return refusal === undefined || answers?.some(({ length }) => length !== 0) ? OK : refusal;
}

export function answerKills(peers: PeerQuestions, { executor }: UnitParts): void {
  for (const kind of KINDS) peers.answer(topicOf(kind), () => new Uint8Array(Number(executor.long.killDryRun(kind))));
}

export const KILL_SCRIPT_HANDLERS: Handlers<Parts> = {
  'script|kill': (context) => kill(context, 'SCRIPT'),
  'function|kill': (context) => kill(context, 'FUNCTION'),
};
