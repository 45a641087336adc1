/** The dashboard's requests to its server. */
import { toBase64, toBytes } from './bytes.js';

/** A server that hangs must not leave the last figures standing as if they were new. */
const ANSWER_MS = 5000;

/** The server is well, but declines: a status below 500. */
export class Refusal extends Error {}

export async function fetchJson<Body>(path: string): Promise<Body> {
  const answer = await fetch(path, { signal: AbortSignal.timeout(ANSWER_MS) });
  if (answer.ok) return answer.json();
  const problem: { detail?: string } = await answer.json().catch(() => ({}));
  const message = problem.detail ?? `the server answers with ${answer.status}`;
  throw answer.status < 500 ? new Refusal(message) : new Error(message);
}

type Word = string | number | Uint8Array;
export type Command = readonly [name: string, ...words: Word[]];
/** A database's number, or the text of an input that holds one. */
export type Database = number | string;

interface Outcome {
  readonly result?: unknown;
  readonly error?: { readonly message: string };
}

function encoded(word: Word): string | number {
  return typeof word === 'number' ? word : toBase64(typeof word === 'string' ? toBytes(word) : word);
}

/**
 * Runs commands with binary-safe arguments, and throws the first error among their replies. Bulk strings in the
 * replies are in the given encoding. `Replies` is what the caller knows these commands to return.
 */
export async function askAll<Replies extends readonly unknown[]>(
  db: Database,
  commands: readonly Command[],
  encoding: 'base64' | 'escapes' = 'base64',
): Promise<Replies> {
  const answer = await fetch(`dashboard/commands?encoding=${encoding}&db=${encodeURIComponent(db)}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(commands.map(([name, ...words]) => [name, ...words.map(encoded)])),
  });
  const body: Outcome & { detail?: string; results: Outcome[] } = await answer.json();
  if (body.error) throw new Error(body.error.message);
  if (!answer.ok) throw new Error(body.detail);
  const replies: readonly unknown[] = body.results.map(({ result, error }) => {
    if (error) throw new Error(error.message);
    return result;
  });
  return replies as Replies;
}

export async function ask<Reply>(db: Database, ...command: Command): Promise<Reply> {
  return (await askAll<[Reply]>(db, [command]))[0];
}
