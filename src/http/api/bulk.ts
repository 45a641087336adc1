/** Bulk requests (batches and commands). They bypass Hono so that parsing and serializing can run in slices. */
import type { z } from '@hono/zod-openapi';
import type { HttpContext } from '../context.js';
import type { JsonText } from '../json/reply-text.js';
import { mayWriteKeys } from '../key-access.js';
import { Problem } from '../problem.js';
import { explain } from '../validation.js';
import { runBatch } from './batch.js';
import { type Caller, readCommands, runCommands } from './commands.js';
import { CommandsQuery, DatabaseQuery } from './schemas.js';

export type BulkHandler = (
  context: HttpContext,
  caller: Caller,
  body: Buffer,
  query: URLSearchParams | undefined,
) => Promise<JsonText>;

/** Keyed by path. */
export const BULK_HANDLERS: Readonly<Record<string, BulkHandler | undefined>> = {
  '/v1/keys:batch': (context, { user }, body, query) =>
    runBatch(context, user, body, parametersOf(query, DatabaseQuery).db),
  '/v1/commands': async (context, caller, body, query) => {
    const { db, encoding } = parametersOf(query, CommandsQuery);
    const mayWrite = mayWriteKeys(context.server);
    return runCommands(context, caller, await readCommands(context, body), { encoding, db, mayWrite });
  },
};

function parametersOf<T>(query: URLSearchParams | undefined, schema: z.ZodType<T>): T {
  const parsed = schema.safeParse(Object.fromEntries(query ?? []));
  if (!parsed.success) throw new Problem(400, explain(parsed.error, 'the parameters'));
  return parsed.data;
}
