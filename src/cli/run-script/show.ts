/** Formats a script's reply as redis-cli does, and its errors as a compiler does. */
import { isUtf8 } from 'node:buffer';
import { type Reply, ReplyError } from '../../clients/in-process/reply-parser.js';

/** Source lines shown on each side of an error. */
const CONTEXT_LINES = 2;
const ESCAPES: Readonly<Record<string, string>> = { '"': '\\"', '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };
/** The position that Lua puts before a message, and the one that the server appends. */
const POSITION = /@?user_(?:script|function):(\d+): /;
const SUFFIX = / script: \w+, on @user_(?:script|function):(\d+)\.(?: Source: .*)?$/;

/** Returns the lines of a RESP2 reply. */
export function showReply(reply: Reply): string[] {
  if (reply === null) return ['(nil)'];
  if (reply instanceof ReplyError) return [`(error) ${reply.message}`];
  if (Buffer.isBuffer(reply)) return [quote(reply)];
  if (!Array.isArray(reply)) return [typeof reply === 'string' ? reply : `(integer) ${reply}`];
  if (reply.length === 0) return ['(empty array)'];
  const width = `${reply.length}) `.length;
  return reply.flatMap((item, i) =>
    showReply(item).map((line, row) => (row === 0 ? `${i + 1}) ` : '').padStart(width) + line),
  );
}

function quote(bytes: Buffer): string {
  const escaped = (char: string): string => ESCAPES[char] ?? `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return isUtf8(bytes)
    ? `"${bytes.toString().replace(/["\\\p{Cc}]/gu, escaped)}"`
    : `"${bytes.toString('latin1').replace(/["\\]|[^ -~]/g, escaped)}"`;
}

/** Returns the lines for an error reply: `file:line: message` and an excerpt, if the reply has a position. */
export function showError(error: string, file: string, source: string): string[] {
  const line = Number((POSITION.exec(error) ?? SUFFIX.exec(error))?.[1]);
  const lines = source.replace(/\r?\n$/, '').split(/\r?\n/);
  // An unexpected end of the file is reported after the last line.
  if (!(line >= 1 && line <= lines.length + 1)) return [`${file}: ${error}`];
  const first = Math.max(1, line - CONTEXT_LINES);
  const excerpt = lines.slice(first - 1, line + CONTEXT_LINES);
  const width = String(first + excerpt.length - 1).length;
  return [
    `${file}:${line}: ${error.replace(SUFFIX, '').replace(POSITION, '')}`,
    ...excerpt.map((text, i) => `${first + i === line ? '>' : ' '} ${String(first + i).padStart(width)} | ${text}`),
  ];
}
