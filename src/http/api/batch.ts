/** `POST /v1/keys:batch`: many get, set and delete operations in one request. */

import type { z } from '@hono/zod-openapi';
import type { User } from '../../acceptor/acl/user.js';
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { collectionTypeOf } from '../../coordinator/handlers/compare-and-set/collection-types.js';
import type { HttpContext } from '../context.js';
import { documentOf } from '../json/document.js';
import { type Encoding, JsonText } from '../json/reply-text.js';
import { wordOf } from '../json/values.js';
import { assertMayWriteKeys } from '../key-access.js';
import { ttlMs } from '../keys/ttl.js';
import { Problem } from '../problem.js';
import { databaseOf } from '../target.js';
import { explain } from '../validation.js';
import { writeElements } from './element-replies.js';
import { BatchEnvelope, Operation } from './schemas.js';

type BatchOperation = z.infer<typeof Operation>;

/** Runs the operations in `body` and returns the response body. */
export async function runBatch(
  context: HttpContext,
  user: User,
  body: Buffer,
  db: string | undefined,
): Promise<JsonText> {
  const { slices, config } = context.server;
  const { databases, httpBatchLimit } = config.current;
  // One object per operation, plus the root object and the array.
  const document = await slices.run(documentOf(body, { maxContainers: httpBatchLimit + 2 }));
  const frame = BatchEnvelope.safeParse(document);
  if (!frame.success) throw new Problem(400, explain(frame.error));
  const { encoding, operations: wanted } = frame.data;
  if (wanted.length > httpBatchLimit) throw new Problem(413, `at most ${httpBatchLimit} operations in one request`);
  const operations = await slices.run(operationsIn(wanted));
  if (operations.some(({ op }) => op !== 'get')) assertMayWriteKeys(context.server);
  const client = context.client('commands', databaseOf(db, databases), user);
  const requests = await slices.run(requestsOf(operations, encoding));
  const wantsBytes = encoding === 'base64' || operations.some((one) => one.op === 'get' && one.type !== 'string');
  const settled = await Promise.allSettled(await slices.run(client.callEach(requests, wantsBytes)));
  return slices.run(responseOf(operations, settled, encoding));
}

function* operationsIn(wanted: readonly unknown[]): Steps<readonly BatchOperation[]> {
  const operations: BatchOperation[] = [];
  for (const [i, one] of wanted.entries()) {
    const parsed = Operation.safeParse(one);
    if (!parsed.success) throw new Problem(400, explain(parsed.error, 'the document', ['operations', i]));
    operations.push(parsed.data);
    yield;
  }
  return operations;
}

function* requestsOf(operations: readonly BatchOperation[], encoding: Encoding): Steps<readonly Word[][]> {
  const requests: Word[][] = [];
  for (const operation of operations) {
    requests.push(wordsOf(operation, encoding));
    yield;
  }
  return requests;
}

function wordsOf(operation: BatchOperation, encoding: Encoding): Word[] {
  const key = wordOf(operation.key, encoding);
  if (operation.op === 'get') {
    const type = collectionTypeOf(operation.type);
    return type === undefined ? ['GET', key] : [type.read.name, key, ...type.all];
  }
  if (operation.op === 'delete') return ['DEL', key];
  const { value, ttl, onlyIf } = operation;
  const words: Word[] = ['SET', key, wordOf(value, encoding)];
  if (ttl !== undefined) words.push('PX', ttlMs(ttl));
  if (onlyIf !== undefined) words.push(onlyIf === 'new' ? 'NX' : 'XX');
  return words;
}

function* responseOf(
  operations: readonly BatchOperation[],
  settled: readonly PromiseSettledResult<Reply>[],
  encoding: Encoding,
): Steps<JsonText> {
  const text = new JsonText();
  text.add('{"results":');
  yield* text.list(settled.entries(), function* ([i, outcome]) {
    if (outcome.status === 'rejected') {
      if (!(outcome.reason instanceof ReplyError)) throw outcome.reason;
      text.error(outcome.reason);
      return;
    }
    const operation = operations[i] as BatchOperation;
    const { op } = operation;
    if (op !== 'get') {
      text.add(JSON.stringify(op === 'set' ? { set: outcome.value !== null } : { deleted: outcome.value === 1 }));
      return;
    }
    text.add('{"value":');
    yield* writeValue(text, operation.type, outcome.value, encoding);
    text.add('}');
  });
  text.add('}');
  return text;
}

function* writeDocument(text: JsonText, document: Buffer | null): Steps<void> {
  text.addBytes(document ?? Buffer.from('null'));
  yield;
}

function writeValue(text: JsonText, type: string, value: Reply, encoding: Encoding): Steps<void> {
  if (type === 'string') return text.reply(value, encoding);
  if (type === 'json') return writeDocument(text, value as Buffer | null);
  const size = Array.isArray(value) ? value.length : (value as Set<Reply>).size;
  return writeElements(text, size === 0 ? null : value, encoding, type);
}
