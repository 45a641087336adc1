/** How the dashboard draws a cluster. The figures are made up, so that every state appears. */
import { expect, it, onTestFinished } from 'vitest';
import type { GroupDocument, GroupsDocument } from '../../src/coordinator/partition/document.js';
import { slotRanges } from '../../src/coordinator/partition/protocol/map.js';
import type { MoveReport } from '../../src/coordinator/partition/protocol/report.js';
import { describeBrowser, useBrowser } from '../support/browser.js';
import { startHttpServer } from '../support/http-server.js';
import { auditPage } from '../support/page-audit.js';

const range = (first: number, count: number) => Array.from({ length: count }, (_, i) => first + i);

function group(id: string, names: readonly string[], bins: readonly number[], isUp = true): GroupDocument {
  const nodes = names.map((name, i) => ({
    ...{ name, clientAddress: '', peerAddress: '', lag: 0 },
    role: i === 0 ? ('leader' as const) : ('follower' as const),
    isGuest: name === 'f',
    isConnected: isUp,
    isStalled: false,
    isDraining: name === 'd',
  }));
  const load = { keys: 1000 * bins.length, bytes: bins.length << 20, maxBytes: 256 << 20, isMoving: false };
  const state = { isUp, reach: isUp ? 'up' : 'silent', isMeasured: true } as const;
  return {
    id,
    ...state,
    nodes,
    bins,
    slots: slotRanges(bins),
    databases: [],
    ...load,
    requestsPerSecond: 9 * bins.length,
  };
}

const MOVE: MoveReport = {
  ...{ from: 'aaaaaaaa', number: 2, to: 'bbbbbbbb', bins: range(56, 8), phase: 'copying', error: '' },
  ...{ keys: 8000, sentKeys: 2000, sentBytes: 2 << 20, startMs: 5000, endMs: 0, heldMs: 0 },
};

const CLUSTER: GroupsDocument = {
  ...{ cluster: 'aaaaaaaa', replicas: 2, group: 'aaaaaaaa', isSeating: false, isGathering: false, doubt: '' },
  groups: [
    group('aaaaaaaa', ['a', '<b>'], range(0, 64)),
    group('bbbbbbbb', ['c', 'd'], range(64, 32)),
    group('cccccccc', ['e', 'f'], range(96, 32), false),
    group('dddddddd', ['g'], []),
  ],
  moves: [{ ...MOVE, number: 1, to: 'cccccccc', phase: 'failed', error: 'no answer', startMs: 1, endMs: 4001 }, MOVE],
};

describeBrowser('dashboard of a cluster', () => {
  const { visit } = useBrowser();

  it('draws groups, nodes and moves', async () => {
    const { server, url } = await startHttpServer({ shards: 1 });
    onTestFinished(() => server.close());
    const { page } = await visit(url, { viewport: { width: 1400, height: 1000 } });
    await expect.poll(() => page.locator('#version').innerText()).not.toBe('');
    expect(await page.locator('#cluster').isHidden()).toBe(true);

    const figures = (await (await fetch(`${url}/dashboard/figures`)).json()) as object;
    await page.route('**/dashboard/figures', (route) => route.fulfill({ json: { ...figures, partitioning: CLUSTER } }));
    const rows = async (id: string) =>
      (await page.locator(`#${id} tr`).allInnerTexts()).map((text) => text.replaceAll('\t', '|'));
    const boxes = async (selector: string) =>
      (await page.locator(selector).allInnerTexts()).map((text) => text.trim().replace(/\n+/g, '|'));
    await expect
      .poll(() => boxes('#owners > li > div'))
      .toEqual([
        'Group aaaaaaaa|up|slots 0–8191|64 k keys, 64 MiB, 25 % full|576/s at its leader|gives 8 bins to bbbbbbbb: 25 %',
        'Group bbbbbbbb|up|slots 8192–12287|32 k keys, 32 MiB, 13 % full|288/s at its leader|takes 8 bins from aaaaaaaa: 25 %',
        'Group cccccccc|down; figures of its last report|slots 12288–16383|32 k keys, 32 MiB, 13 % full',
        'Group dddddddd|1 of 2 replicas|no slots|0 keys, 0 B, 0 % full|0/s at its leader',
      ]);
    expect((await boxes('.nodes li')).slice(0, 5)).toEqual([
      'a|leader',
      '<b>|follower|up to date',
      'c|leader',
      'd|follower, draining|up to date',
      'e|leader, unreachable',
    ]);
    expect(await page.locator('#arrows path').count()).toBe(1);
    const counts = ['i', '.moving', '.down'].map((cells) => page.locator(`#strip ${cells}`).count());
    expect(await Promise.all(counts)).toEqual([128, 8, 32]);
    expect(await page.locator('#owners > li:nth-child(2) .bar').last().getAttribute('style')).toContain('--share: 50%');
    expect(await rows('moves')).toEqual([
      'aaaaaaaa|bbbbbbbb|copying|25 %|8|2,000|2 MiB|–|–',
      'aaaaaaaa|cccccccc|failed: no answer|25 %|8|2,000|2 MiB|4 s|–',
    ]);
    expect(await auditPage(page)).toEqual([]);

    // Paxos is drawn apart from Raft, here while one acceptor takes over from another.
    const paxos = {
      ...{ database: 15, epoch: 2, acceptors: ['a', 'b'], nextAcceptors: ['a', 'c'], problem: '', registers: 7 },
      ...{ memoryBytes: 0, diskBytes: 0, fastChanges: 3, slowChanges: 1, leaseReads: 0, quorumReads: 0 },
    };
    const cluster = {
      ...{ isCluster: true, node: 'a', role: 'leader', leader: 'a', term: 1, elections: 1, commit: 9, applied: 9 },
      ...{ quorum: { write: 2 }, log: { bytes: 0, segments: 1 }, snapshots: { last: 0 }, paxos },
      nodes: group('', ['a', 'c'], []).nodes,
    };
    await page.route('**/dashboard/figures', (route) => route.fulfill({ json: { ...figures, cluster } }));
    await expect
      .poll(() => boxes('#owners > li'))
      .toEqual([
        'Raft: all databases but 15|a leads|2 of 2 voters reachable; a write needs 2|a (this one)|leader|c|follower|up to date',
        'Paxos: database 15|needs no leader|1 of 2 acceptors reachable; a write needs 2|a (this one)|acceptor|b|leaving, unreachable|c|joining',
      ]);
    expect(await page.locator('#paxos').innerText()).toMatch(/Registers\s7[\s\S]*one round\s75 %/);

    const partitioning = { ...CLUSTER, groups: CLUSTER.groups.slice(0, 1), moves: [] };
    await page.route('**/dashboard/figures', (route) => route.fulfill({ json: { ...figures, cluster, partitioning } }));
    await expect
      .poll(async () => (await boxes('#owners > li')).map((text) => text.split('|')[0]))
      .toEqual(['Group aaaaaaaa', 'Paxos: database 15']);
  });
});
