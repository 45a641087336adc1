/** Checks a workload's histories after the cluster has been healed. */
import { checkLinearizable } from '../../linearizable/check.js';
import type { Model } from '../../linearizable/model.js';
import { waitFor } from '../../wait.js';
import type { Cluster } from '../cluster.js';
import { compareContents } from '../contents.js';
import { ask } from '../retry.js';
import type { Recorder } from './recorder.js';
import { Session } from './session.js';
import { MODELS, type Workload } from './workload.js';

export interface Verified {
  readonly counts: Workload['counts'];
  readonly notes: number;
  /** Number of keys, which is the same on all nodes. */
  readonly keys: number;
  /** Histories on which the checker reached its search limit. */
  readonly undecided: readonly string[];
}

/** Throws on a violation. The workload must have ended and all nodes must be running. */
export async function verify(
  cluster: Pick<Cluster, 'nodes' | 'settle' | 'leader'>,
  workload: Workload,
): Promise<Verified> {
  await cluster.settle();
  await readAll(cluster, workload);
  const { registers, groups, counters, strings, counts, noted } = workload;
  const undecided = [
    ...check(MODELS.registers, registers),
    ...check(MODELS.registers, groups),
    ...check(MODELS.counters, counters),
    ...check(MODELS.strings, strings),
    ...((await workload.options.queues?.verify(workload.clients, await cluster.leader())) ?? []),
  ];
  checkTotals(workload);
  await checkNotes(cluster, workload);
  await cluster.settle();
  return { counts, notes: noted.length, keys: await compareContents(cluster.nodes), undecided };
}

/** Reads every object on every node, so that a lost acknowledged write makes the history non-linearizable. */
async function readAll(cluster: Pick<Cluster, 'nodes'>, workload: Workload): Promise<void> {
  for (const [i, node] of cluster.nodes.entries()) {
    const session = new Session(node, workload.options.database);
    const client = workload.clients + i;
    const reads = [
      ...workload.keysOf('r').map((key) => () => workload.readRegister(client, key, session)),
      ...workload.keysOf('g').map((key) => () => workload.readGroup(client, key, session)),
      ...workload.keysOf('c').map((key) => () => workload.readCounter(client, key, session)),
      ...workload.keysOf('s').map((key) => () => workload.readString(client, key, session)),
    ];
    try {
      // A refusal shows no loss, and a busy machine can cause one at any time.
      for (const read of reads) await waitFor(read);
    } catch (error) {
      throw new Error(`node ${node.id} does not answer although all is well (${session.lastError}): ${error}`);
    } finally {
      session.close();
    }
  }
}

function check<S, I, O>(model: Model<S, I, O>, recorder: Recorder<I, O>): string[] {
  const { outcome, explanation } = checkLinearizable(model, recorder.operations);
  if (outcome === 'violation') {
    const key = /key (\S+):/.exec(explanation)?.[1] ?? '';
    const lines = recorder.describe(key, (input) => model.inputText(input));
    throw new Error([explanation, `all of key ${key}:`, ...lines].join('\n'));
  }
  return outcome === 'undecided' ? [explanation] : [];
}

/** A counter must include all acknowledged additions and may include unknown ones. Linearizability implies this. */
function checkTotals(workload: Workload): void {
  const { counters } = workload;
  for (const key of workload.keysOf('c')) {
    const of = counters.operations.filter((operation) => operation.key === key);
    const sum = (isWanted: (output: number | undefined) => boolean) =>
      of.reduce(
        (total, { input, output }) => (input.op === 'add' && isWanted(output) ? total + input.amount : total),
        0,
      );
    const least = sum((output) => output !== undefined);
    const most = sum(() => true);
    const last = of.at(-1)?.output ?? 0;
    if (last < least || last > most) throw new Error(`counter ${key} is ${last}, not from ${least} to ${most}`);
  }
}

async function checkNotes(cluster: Pick<Cluster, 'nodes'>, workload: Workload): Promise<void> {
  for (const node of cluster.nodes) {
    const session = new Session(node, workload.options.database);
    for (const note of workload.noted) {
      const outcome = await session.resp('GET', note);
      const value = outcome.kind === 'known' ? outcome.value : await ask(node, 'GET', note);
      if (value !== 'noted') throw new Error(`node ${node.id} has lost the acknowledged ${note}: ${value}`);
    }
    session.close();
  }
}
