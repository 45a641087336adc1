import { sep } from 'node:path';
import { expect, it } from 'vitest';
import { type ConfigOptions, configOf } from '../../../../src/config/index.js';
import { describePersistence } from '../../../../src/lifecycle/durability/stored-data.js';

const machine = { cores: 3, memoryBytes: 8 * 1024 ** 3, directory: '/data' };
const PEERS = 'a=h:1,b=h:2,c=h:3';

it.each<[ConfigOptions, string]>([
  [{}, "in memory only, and gone when the server ends (see 'save' and 'appendonly')"],
  [
    { save: '900 1 60 100' },
    'in /data/dump.rdb, saved after 900 s with 1 change, 60 s with 100 changes, and when the server ends',
  ],
  [{ appendonly: 'yes', appendfsync: 'no' }, 'in the log in /data/appendonlydir (appendfsync no)'],
  [
    { clusterEnabled: 'yes', nodeId: 'a', peers: PEERS },
    'in the log in /data/appendonlydir (appendfsync always); on all nodes of the cluster (3 to begin with)',
  ],
])('%j', (options, text) => {
  expect(describePersistence(configOf(options, machine).config)).toBe(`data is kept ${text.replaceAll('/', sep)}`);
});
