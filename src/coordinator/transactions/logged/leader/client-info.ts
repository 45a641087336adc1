/** In a script, INFO describes its client's node. So a script that calls it takes that node's text along to the leader. */
import { encodeReply } from '../../../../acceptor/connection/resp.js';
import { Verbatim } from '../../../../rings/messages/value.js';
import type { Code, ScriptRun } from '../../runner/run.js';

/** The word as the first of a call's arguments or of a table, or as a variable's value. Elsewhere it is a field or key. */
const IN_SOURCE = /(?:[({]|call|[^=~]=)\s*['"]info['"]/i;
/** Only the leader has the script's writes yet. */
const LEADERS_SECTION = '# Keyspace';

const mentions = new WeakMap<Code, boolean>();

export function mayCallInfo({ code, args }: ScriptRun): boolean {
  if (!mentions.has(code)) mentions.set(code, IN_SOURCE.test(code.source));
  return mentions.get(code) === true || (args[0]?.length === 4 && args[0].toLowerCase() === 'info');
}

const sectionsOf = (reply: string): string[] => reply.match(/# \w+\r\n(?:[^\r]+\r\n)*/g) ?? [];

/** Replaces the sections of the leader's reply with those of `everything`. All three are RESP, one byte per character. */
export function infoOfClient(reply: string, everything: string, protocol: number): string {
  const brought = sectionsOf(everything);
  const sections = sectionsOf(reply).map((own) => {
    const title = own.slice(0, own.indexOf('\n'));
    return title.startsWith(LEADERS_SECTION) ? own : (brought.find((one) => one.startsWith(title)) ?? own);
  });
  if (sections.length === 0) return reply;
  return encodeReply(new Verbatim(Buffer.from(sections.join('\r\n'), 'latin1').toString()), protocol).toString(
    'latin1',
  );
}
