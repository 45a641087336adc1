import { expect, it } from 'vitest';
import type { Replication } from '../../../../src/acceptor/replication/replication.js';
import { clusterDocument, whyUnknown } from '../../../../src/coordinator/topology/document.js';
import type { ClusterParts } from '../../../../src/coordinator/topology/parts.js';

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
