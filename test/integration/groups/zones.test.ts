/** A running cluster gets zones. test/simulation/seats has the other placements. */
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import type { GroupsDocument } from '../../../src/coordinator/partition/document.js';
import { ask, statusOf } from '../../support/groups.js';
import { addressOf, clusterCommand, Growing, untilStatus } from '../../support/growing.js';
import { waitFor } from '../../support/wait.js';

const KEYS = Array.from({ length: 100 }, (_, i) => `key:${i}`);

const isSeated = ({ groups, isSeating }: GroupsDocument) =>
  !isSeating && groups.length === 4 && groups.every(({ bins, nodes }) => bins.length !== 0 && nodes.length === 3);

it('says what is at risk, repairs that, and serves all keys without a zone', { timeout: 300_000 }, async () => {
  const all = new Growing();
  onTestFinished(() => all.end());
  onTestFailed(() => console.log(all.outputs()));
  const a = await all.start('a', { replicas: 3 });
  const [b, c] = await Promise.all(['b', 'c', 'd'].map((name) => all.start(name, { join: addressOf(a) })));
  await untilStatus(a, isSeated);
  await waitFor(() => ask(a, 'MSET', ...KEYS.flatMap((key) => [key, key])).then(Boolean, () => false));
  const setAll = (name: string, settingOf: (id: string) => string) =>
    Promise.all(all.nodes.map((node) => ask(node, 'CONFIG', 'SET', name, settingOf(node.id))));
  await setAll('cluster-balance', () => 'no');
  await setAll('availability-zone', (id) => (id === 'a' || id === 'b' ? 'east' : `zone-${id}`));
  // Each node is missing from one group, so two groups have both a and b.
  await untilStatus(a, ({ zones = [] }) => zones.map(({ stops }) => stops.length).join() === '2,0,0');
  expect((await clusterCommand(a, 'status')).text).toMatch(
    /\nb +east +connected.*loss of zone east would stop 2 groups/s,
  );
  const metrics = await (await fetch(`http://127.0.0.1:${a.ports.http}/metrics`)).text();
  expect(metrics).toMatch(/^ringshard_groups_at_risk\{.*zone="east"\} 2$/m);
  expect((await clusterCommand(a, 'drain', 'c')).text).toContain('too few zones would be left');

  await setAll('cluster-balance', () => 'yes');
  await untilStatus(
    c,
    (status) => isSeated(status) && status.zones?.map(({ stops }) => stops.length).join() === '0,0,0',
  );
  await waitFor(async () => (await statusOf(c)).groups.every(({ isMoving }) => !isMoving), 90_000);
  await Promise.all([a.kill(), b.kill()]);
  await waitFor(async () => String(await ask(c, 'MGET', ...KEYS).catch(String)) === String(KEYS), 90_000);
});
