/** Retries a request until it is answered. Unsuitable for recorded histories. */
import type { RawClient, Word } from '../raw-client.js';
import { sleep } from '../wait.js';
import type { ClusterNode } from './node.js';

const RETRY_MS = 50;
const TIMEOUT_MS = 60_000;

/** Errors of a cluster that has no leader at the moment, or of a node that is not ready. */
export const TRANSIENT_ERROR = /^-(CLUSTERDOWN|UNKNOWNOUTCOME|LOADING|TRYAGAIN)/;

/** Returns a node's reply, retrying on transient errors. The request may run more than once. */
export async function ask(node: ClusterNode, ...words: Word[]): Promise<unknown> {
  let last: unknown = 'nothing';
  for (const until = Date.now() + TIMEOUT_MS; Date.now() < until; await sleep(RETRY_MS)) {
    let client: RawClient | undefined;
    try {
      client = await node.open();
      last = await client.call(...words);
      if (typeof last !== 'string' || !TRANSIENT_ERROR.test(last)) return last;
    } catch (error) {
      last = error;
    } finally {
      client?.close();
    }
  }
  throw new Error(`node ${node.id} did not answer ${words.join(' ')}: ${last}`);
}
