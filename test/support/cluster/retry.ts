/** Retries a request until it is answered. Unsuitable for recorded histories. */
import type { RawClient, Word } from '../raw-client.js';
import { sleep } from '../wait.js';
import type { ClusterNode } from './node.js';

const AGAIN_MS = 50;
const PATIENCE_MS = 60_000;

/** Errors of a cluster that has no leader at the moment, or of a node that is not ready. */
export const PASSING = /^-(CLUSTERDOWN|UNKNOWNOUTCOME|LOADING|TRYAGAIN)/;

/** Returns a node's reply, retrying on transient errors. The request may run more than once. */
export async function ask(node: ClusterNode, ...words: Word[]): Promise<unknown> {
  let last: unknown = 'nothing';
  for (const until = Date.now() + PATIENCE_MS; Date.now() < until; await sleep(AGAIN_MS)) {
    let client: RawClient | undefined;
    try {
      client = await node.open();
      last = await client.call(...words);
      if (typeof last !== 'string' || !PASSING.test(last)) return last;
    } catch (error) {
      last = error;
    } finally {
      client?.close();
    }
  }
  throw new Error(`node ${node.id} did not answer ${words.join(' ')}: ${last}`);
}
