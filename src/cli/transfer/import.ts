/** Writes a source's keys to a server. An interrupted import can be rerun: existing keys are overwritten. */
import { type Reply, ReplyError } from '../../clients/in-process/reply-parser.js';
import type { Link } from './link.js';
import type { Requests } from './source.js';

/** Resolves to the number of keys. Stops and rejects once the server refuses a key. */
export async function importKeys(
  source: Iterable<Requests> | AsyncIterable<Requests>,
  target: Link,
  onKeys: (keys: number) => void,
): Promise<number> {
  let keys = 0;
  let refusal: ReplyError | undefined;
  const onReply = (reply: Reply) => {
    if (reply instanceof ReplyError) refusal ??= reply;
  };
  for await (const requests of source) {
    target.sendMany(requests.bytes, requests.count, onReply);
    await target.waitForCapacity();
    keys += requests.keys;
    onKeys(keys);
    if (refusal !== undefined) break;
  }
  await target.answered();
  if (refusal !== undefined) throw new Error(`the server refuses a key: ${refusal.message}`);
  return keys;
}
