import { expect, it } from 'vitest';
import { clusterDocument, whyUnknown } from '../../../src/cluster/document.js';
import type { ClusterParts } from '../../../src/cluster/parts.js';
import type { Replication } from '../../../src/replication/replication.js';

it('distinguishes a log that is still opening from no log', () => {
  const cluster = { topology: () => undefined } as ClusterParts['cluster'];
  for (const [log, reason] of [
    [undefined, 'ERR this server keeps no log'],
    [{ status: undefined } as Replication, 'LOADING this node is opening its log'],
  ] as const) {
    const server = { cluster, replication: () => log } as ClusterParts;
    expect(clusterDocument(server)).toBeUndefined();
    expect(whyUnknown(server)).toBe(reason);
  }
});
