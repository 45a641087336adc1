/** SCRIPT KILL, FUNCTION KILL. */
import { OK } from '../../../message/value.js';
import type { UnitParts } from '../../atomic/parts.js';
import type { Answer, CommandContext, Handlers } from '../../handler.js';

async function kill(context: CommandContext<UnitParts>, kind: 'SCRIPT' | 'FUNCTION'): Promise<Answer> {
  const since = performance.now();
  const refusal = await context.server.ladder.long.kill(kind);
  context.waited = performance.now() - since;
  return refusal ?? OK;
}

export const KILL_SCRIPT_HANDLERS: Handlers<UnitParts> = {
  'script|kill': (context) => kill(context, 'SCRIPT'),
  'function|kill': (context) => kill(context, 'FUNCTION'),
};
