/** Writes a source's keys to a server. An interrupted import can be rerun: existing keys are overwritten. */
import { type Reply, ReplyError } from '../../acceptor/in-process/reply-parser.js';
import type { Link } from './link.js';
import type { Entry, Source } from './source.js';

function sender(target: Link, onReply: (reply: Reply) => void): (entry: Entry) => void {
  let selected = -1;
  return ({ database, key, value, ttl }) => {
    if (database !== selected) target.send(['SELECT', database], onReply);
    selected = database;
    target.send(ttl === 0 ? ['SET', key, value] : ['SET', key, value, 'PX', ttl], onReply);
  };
}

/** Resolves to the number of keys. Stops and rejects once the server refuses a key. */
export async function importKeys(source: Source, target: Link, onKeys: (keys: number) => void): Promise<number> {
  let keys = 0;
  let refusal: ReplyError | undefined;
  const onReply = (reply: Reply) => {
    if (reply instanceof ReplyError) refusal ??= reply;
  };
  const afterBatch = async (count: number) => {
    await target.waitForCapacity();
    keys += count;
    onKeys(keys);
    return refusal === undefined;
  };
  if (source.requests !== undefined) {
    for (const { bytes, count, keys: some } of source.requests()) {
      target.sendMany(bytes, count, onReply);
      if (!(await afterBatch(some))) break;
    }
  } else {
    const send = sender(target, onReply);
    for await (const entries of source.read()) {
      for (const entry of entries) send(entry);
      if (!(await afterBatch(entries.length))) break;
    }
  }
  await target.answered();
  if (refusal !== undefined) throw new Error(`the server refuses a key: ${refusal.message}`);
  return keys;
}
