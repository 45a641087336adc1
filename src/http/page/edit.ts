/**
 * `POST /dashboard/edit?db=`: the key browser's change to one key. Its writes run only if its checks hold, and both are
 * one atomic step. The user needs the rights to those commands, and none to the script that runs them.
 */
import { z } from 'zod';
import type { User } from '../../acceptor/acl/user.js';
import { checkCommand } from '../api/command-rules.js';
import type { HttpContext } from '../context.js';
import { documentOf } from '../json/document.js';
import { wordOf } from '../json/values.js';
import { dashboardMayWrite } from '../key-access.js';
import { Problem } from '../problem.js';
import { databaseOf } from '../target.js';
import { explain } from '../validation.js';
import { EDIT_SCRIPT } from './edit-script.js';

/** Each of these uses only the key that follows its name, so its words tell which rights it needs. */
const READS = [
  ...(['TYPE', 'EXISTS', 'PEXPIRETIME', 'STRLEN', 'GETRANGE', 'JSON.GET', 'BF.CARD'] as const),
  ...(['HLEN', 'HEXISTS', 'HGET', 'HSTRLEN', 'HPEXPIRETIME', 'SCARD', 'SISMEMBER', 'LLEN', 'LINDEX'] as const),
  ...(['ZCARD', 'ZSCORE', 'XLEN', 'XRANGE', 'XPENDING', 'XINFO GROUPS'] as const),
] as const;
const WRITES = [
  ...(['DEL', 'PEXPIRE', 'PERSIST', 'SET', 'JSON.SET', 'HSETEX', 'HPEXPIRE', 'HPERSIST', 'HDEL'] as const),
  ...(['SADD', 'SREM', 'LPUSH', 'RPUSH', 'LSET', 'LREM', 'ZADD', 'ZREM', 'XADD', 'XDEL', 'XACK'] as const),
  ...(['XGROUP CREATE', 'XGROUP SETID', 'XGROUP DESTROY'] as const),
] as const;

export type ReadName = (typeof READS)[number];
export type WriteName = (typeof WRITES)[number];

/** All bytes are in base64. A command's `args` follow the key. */
const Edit = z.strictObject({
  key: z.string(),
  checks: z.array(
    z.strictObject({
      name: z.enum(READS),
      args: z.array(z.string()),
      /** The indexes that lead to a part of the reply. */
      at: z.array(z.int().min(0)),
      /** What that part must be. Null stands for a missing one. */
      is: z.string().nullable(),
      /** Compares numbers, which have several spellings. */
      isNumber: z.boolean(),
    }),
  ),
  /** A SET with KEEPTTL changes nothing but the value. */
  writes: z.array(z.strictObject({ name: z.enum(WRITES), args: z.array(z.string()) })),
});

export type EditRequest = z.infer<typeof Edit>;
/** The index of the check that has failed, or else the last write's reply if that is a text. */
export type EditOutcome = { readonly failed: number } | { readonly reply: string };

export async function runEdit(
  context: HttpContext,
  user: User,
  body: Buffer,
  db: string | null | undefined,
): Promise<EditOutcome> {
  const { server } = context;
  if (!dashboardMayWrite(server)) throw new Problem(403, 'only reading is allowed here (http-writes, http-api)');
  const parsed = Edit.safeParse(await server.slices.run(documentOf(body)));
  if (!parsed.success) throw new Problem(400, explain(parsed.error));
  const { checks, writes } = parsed.data;
  const key = wordOf(parsed.data.key, 'base64');
  const words: (string | Buffer)[] = [];
  /** Returns the number of the command's words. */
  const add = ({ name, args }: EditRequest['checks' | 'writes'][number]): number => {
    const names = name.split(' ');
    const own = [key, ...args.map((arg) => wordOf(arg, 'base64'))];
    const command = checkCommand([...names, ...own], true);
    const refusal = command && server.access.refusalTo(user, command, [...names.slice(1), ...own], () => 'name=http');
    if (refusal !== undefined) throw new Problem(403, refusal.text, {}, 'NOPERM');
    for (const word of [...names, ...own]) words.push(word);
    return names.length + own.length;
  };
  const plan = {
    checks: checks.map((check) => {
      const count = add(check);
      words.push(wordOf(check.is ?? '', 'base64'));
      return { words: count, at: check.at, isNumber: check.isNumber, isMissing: check.is === null };
    }),
    writes: writes.map((write) => ({
      words: add(write),
      amends: write.name === 'SET' && write.args[1] === btoa('KEEPTTL'),
    })),
  };
  const client = context.client('commands', databaseOf(db, server.config.current.databases), undefined);
  const reply = await client.call(['EVAL', EDIT_SCRIPT, 1, key, JSON.stringify(plan), ...words]);
  if (typeof reply === 'number') return { failed: reply - 1 };
  const [last] = reply as unknown[];
  return { reply: typeof last === 'string' ? last : '' };
}
