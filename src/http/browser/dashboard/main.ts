/** The dashboard. It polls the figures and the history once a second while the page is visible. */
import './command-box.js';
import './keys/edits.js';
import type { CurveReport } from '../../../coordinator/handlers/diagnostics/miss-curve.js';
import type { DashboardStats } from '../../page/stats.js';
import type { TopKeys } from '../../page/top-keys.js';
import { $, setHidden } from '../dom.js';
import { updateCharts } from './charts.js';
import { fillCluster } from './cluster.js';
import { fillDiskCache } from './disk-cache.js';
import { fillIncidents, fillTiles, fillVerdict, showSilence } from './health.js';
import { fetchHistory } from './history.js';
import { searchKeys } from './keys/search.js';
import { selection, setMayWrite } from './keys/selection.js';
import { fillMissCurve, showNoMissCurve } from './miss-curve.js';
import { duration } from './numbers.js';
import { fetchJson } from './requests.js';
import { fillCostly, fillShards, fillSlow, fillTopKeys, showNoTopKeys } from './tables.js';

const EVERY_MS = 1000;
const TOP_KEYS_EVERY = 2;
const CURVE_EVERY = 5;

let last: DashboardStats | undefined;
let polls = 0;
let timer: number | undefined;
let isPolling = false;

function showKeyAccess(whyNoKeys: string | null): void {
  $('#no-keys').textContent = whyNoKeys === null ? '' : `The key browser and the command box are off: ${whyNoKeys}.`;
  setHidden(whyNoKeys === null, '#no-keys');
  setHidden(whyNoKeys !== null, '#browser', '#command-box');
  if (whyNoKeys === null) searchKeys();
  else showNoTopKeys(whyNoKeys);
}

function show(now: DashboardStats): void {
  const node = now.cluster?.isCluster ? [`node ${now.cluster.node}`] : [];
  $('#version').textContent = [...node, location.host, now.version, `up ${duration(now.uptimeMs)}`].join(' · ');
  if (now.mayWrite !== selection.mayWrite || last === undefined) setMayWrite(now.mayWrite);
  if (now.whyNoKeys !== (last?.whyNoKeys ?? null)) showKeyAccess(now.whyNoKeys);
  const before = last;
  last = now;
  fillVerdict(now);
  fillTiles(now);
  fillDiskCache(now);
  fillIncidents();
  fillSlow(now);
  fillCostly(now);
  fillShards(now, before);
  fillCluster(now);
  updateCharts();
}

/** The top keys and the curve need other permissions, and shards or nodes that answer, so nothing else waits for them or fails with them. */
async function poll(): Promise<void> {
  isPolling = true;
  const [stats, history] = await Promise.allSettled([fetchJson<DashboardStats>('dashboard/figures'), fetchHistory()]);
  isPolling = false;
  timer = window.setTimeout(() => {
    if (!document.hidden) poll();
  }, EVERY_MS);
  if (stats.status === 'rejected') return showSilence(stats.reason, last);
  if (history.status === 'rejected') return showSilence(history.reason, last);
  show(stats.value);
  if (polls % CURVE_EVERY === 0) fetchJson<CurveReport>('dashboard/curve').then(fillMissCurve, showNoMissCurve);
  if (polls++ % TOP_KEYS_EVERY === 0 && stats.value.whyNoKeys === null)
    fetchJson<TopKeys>('dashboard/keys').then(fillTopKeys, showNoTopKeys);
}

document.addEventListener('visibilitychange', () => {
  if (document.hidden || isPolling) return;
  clearTimeout(timer);
  poll();
});
poll();
searchKeys();
