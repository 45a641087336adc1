/** Reads and writes a server's function libraries. Their sources have one byte per character. */
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Link } from './link.js';

/** A server may lack the command, and a user that was set up for copying keys may lack the permission. */
const UNAVAILABLE = /^(ERR|NOPERM) /;

/** The elements of a command's reply; none if the command is unavailable. */
export async function listIfAvailable(link: Link, request: readonly string[]): Promise<readonly Reply[]> {
  const [reply] = await link.callAll([request]);
  if (reply instanceof ReplyError && !UNAVAILABLE.test(reply.message)) throw reply;
  return Array.isArray(reply) ? reply : [];
}

export async function isForbidden(link: Link, request: readonly string[]): Promise<boolean> {
  const [reply] = await link.callAll([request]);
  return reply instanceof ReplyError && reply.code === 'NOPERM';
}

export async function readLibraries(link: Link): Promise<string[]> {
  const reply = await listIfAvailable(link, ['FUNCTION', 'LIST', 'WITHCODE']);
  return (reply as Reply[][]).map((fields) => {
    const at = fields.findIndex((field, i) => i % 2 === 0 && String(field) === 'library_code');
    return (fields[at + 1] as Buffer).toString('latin1');
  });
}

/** A server without libraries may lack the command. */
export async function flushLibraries(link: Link): Promise<void> {
  if ((await readLibraries(link)).length !== 0) await link.call('FUNCTION', 'FLUSH');
}

/**
 * Replaces libraries of the same names. Resolves to the number that were refused, which needs `skipsRefused`. That is
 * undefined for a command without `--skip-unknown`.
 */
export async function writeLibraries(link: Link, sources: readonly string[], skipsRefused?: boolean): Promise<number> {
  const requests = sources.map((source) => ['FUNCTION', 'LOAD', 'REPLACE', Buffer.from(source, 'latin1')]);
  const refusals = (await link.callAll(requests)).filter((reply) => reply instanceof ReplyError);
  if (refusals[0] === undefined || skipsRefused) return refusals.length;
  const advice = skipsRefused === undefined ? '' : '; --skip-unknown imports the rest';
  throw new Error(`the server refuses a function library: ${refusals[0].message}${advice}`);
}
