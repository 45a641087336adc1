/** django-cacheops on `ringshard cache --join`, through a rolling restart. `npm run sites` installs it. */
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { range } from '../library.js';
import { LONG } from './deploy.js';
import { fixture, NO_EVICTION, ONE_COPY, PYTHON, Rolling } from './rolling.js';

// It cannot be imported without Django's settings.
const HAS_CACHEOPS =
  spawnSync(PYTHON, ['-c', 'import importlib.util; assert importlib.util.find_spec("cacheops")']).status === 0;

it.skipIf(!HAS_CACHEOPS)('no cached query is old', LONG, async () => {
  const rolling = await Rolling.start(ONE_COPY, NO_EVICTION);
  // Each of them checks its own queries, and ends at the first wrong one.
  const editors = range(3).map((owner) => rolling.run(PYTHON, fixture('cacheops_app.py'), owner, rolling.port));
  const work = () => rolling.advance(editors, 'saved', 10);
  await work();
  for (const node of rolling.cluster.nodes) await rolling.restart(node, work);
  await rolling.stop(editors);
  expect(await rolling.splits()).toBeGreaterThan(0);
});
