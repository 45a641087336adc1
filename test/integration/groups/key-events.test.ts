/** Whose key events a subscriber gets in a partitioned cluster. */
import { expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, statusOf } from '../../support/groups.js';
import { plain } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';
import { fill, KEYS, LONG, runAll, startCluster, type Three } from '../diskless/support.js';

const CHANNEL = '__keyevent@0__:set';
const ALL = [...KEYS].sort();

/** Returns a list to which the key of each event is added. Like a client library, it subscribes again when it is closed. */
async function subscribe(node: ClusterNode, ...greeting: string[]) {
  const keys = Object.assign([] as string[], { connections: 0 });
  let isOver = false;
  const listen = async (): Promise<void> => {
    const client = await node.open();
    keys.connections++;
    onEnd = () => client.close();
    if (greeting.length !== 0) await client.call(...greeting);
    await client.call('SUBSCRIBE', CHANNEL);
    void (async () => {
      for (;;) keys.push((plain(await client.reply()) as string[])[2] as string);
    })()
      .catch(() => (isOver || !client.isClosed ? undefined : listen()))
      .catch(() => {});
  };
  let onEnd = (): void => {};
  onTestFinished(() => {
    isOver = true;
    onEnd();
  });
  await listen();
  return keys;
}

/** Sets all KEYS once, and returns their events. Other keys show when all feeds work, and when the events have arrived. */
async function eventsOfRound(node: ClusterNode, keys: string[]): Promise<string[]> {
  const marks = KEYS.map((key) => `mark:${key}`);
  const hasMarks = async (round: string) => {
    await runAll(
      node,
      marks.map((key) => ['SET', `${round}${key}`, '']),
    );
    return marks.every((key) => keys.includes(`${round}${key}`));
  };
  const round = `${performance.now()}`;
  await waitFor(() => hasMarks(`before${round}`));
  const from = keys.length;
  await fill(node, 'value');
  await waitFor(() => hasMarks(`after${round}`));
  return keys
    .slice(from)
    .filter((key) => KEYS.includes(key))
    .sort();
}

it('gives a plain client those of all groups, and closes it if it may have missed one', LONG, async () => {
  const cluster = await startCluster(3, 1);
  const [a, b, c] = cluster.nodes as Three;
  await ask(a, 'CONFIG', 'SET', 'notify-keyspace-events', 'E$');
  const own = await subscribe(a, 'CLUSTER', 'SLOTS');
  const all = await subscribe(a);
  expect(await eventsOfRound(b, all)).toEqual(ALL);
  const ofGroup = own.filter((key) => KEYS.includes(key));
  expect(ofGroup.length).toBeGreaterThan(0);
  expect(ofGroup.length).toBeLessThan(KEYS.length / 2);

  expect(all.connections).toBe(1);
  await c.terminate();
  expect(await eventsOfRound(b, all)).toEqual(ALL);
  await (await cluster.heal()).settle();
  expect(await eventsOfRound(b, all)).toEqual(ALL);
});

it('gives each event once where a guest leads', LONG, async () => {
  const options = { 'notify-keyspace-events': 'E$', 'replace-after': 0 };
  const cluster = await startCluster(4, 3, options);
  const [lost, ...others] = cluster.nodes as [ClusterNode, ...Three];
  const subscribers = await Promise.all(others.map((node) => subscribe(node)));
  for (const keys of subscribers) expect(await eventsOfRound(others[0], keys)).toEqual(ALL);
  await lost.kill();
  await waitFor(async () => (await statusOf(others[0])).groups.every(({ isUp, leader }) => isUp && leader !== lost.id));
  await cluster.ready(others);
  for (const keys of subscribers) expect(await eventsOfRound(others[0], keys)).toEqual(ALL);
  for (const keys of subscribers) expect(keys.connections).toBeGreaterThan(1);
});
