/**
 * `POST /dashboard/commands?db=&encoding=`: the dashboard's commands. Read-only unless `http-writes` is set. With the
 * encoding `escapes`, arguments are base64 and replies are text with escapes.
 */
import type { HttpContext } from '../context.js';
import { JsonText } from '../json/reply-text.js';
import { dashboardMayWrite } from '../key-access.js';
import { Problem } from '../problem.js';
import { explain } from '../validation.js';
import { type Caller, readCommands, runCommands } from './commands.js';
import { Encoding } from './schemas.js';

export async function runDashboardCommands(
  context: HttpContext,
  caller: Caller,
  body: Buffer,
  query: URLSearchParams | undefined,
): Promise<JsonText> {
  const commands = await readCommands(context, body);
  const asked = query?.get('encoding') ?? undefined;
  const encoding = Encoding.safeParse(asked === 'escapes' ? 'base64' : asked);
  if (!encoding.success) throw new Problem(400, explain(encoding.error));
  const db = query?.get('db') ?? undefined;
  const mayWrite = dashboardMayWrite(context.server);
  const replyEncoding = asked === 'escapes' ? asked : encoding.data;
  try {
    return await runCommands(context, caller, commands, { encoding: encoding.data, replyEncoding, db, mayWrite });
  } catch (error) {
    // The dashboard shows a refusal as an ordinary error reply.
    if (!(error instanceof Problem)) throw error;
    const text = new JsonText();
    text.add(JSON.stringify({ error: { code: 'REFUSED', message: error.message } }));
    return text;
  }
}
