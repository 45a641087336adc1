/** Polls the figures and the history once a second while the page is visible. */
export const POLL = String.raw`
const EVERY_MS = 1000, TOP_KEYS_EVERY = 2;
let last, polls = 0, timer, isPolling = false;

function take(now) {
  $('#version').textContent = [now.cluster?.isCluster && 'node ' + now.cluster.node, location.host, now.version, 'up ' + duration(now.uptimeMs)].filter(Boolean).join(' \u00b7 ');
  if (now.mayWrite !== mayWrite || last === undefined) setMayWrite(now.mayWrite);
  const before = last;
  last = now;
  fillVerdict(now);
  fillTiles(now);
  fillIncidents();
  fillSlow(now);
  fillCostly(now.commands);
  fillShards(now, before);
  fillCluster(now);
  drawAll(moment === undefined);
}

/** The top keys need other permissions and a shard that answers, so nothing else waits for them or fails with them. */
async function poll() {
  isPolling = true;
  const answers = await Promise.allSettled([fetchJson('dashboard/figures'), fetchHistory()]);
  const failed = answers.find(({ status }) => status === 'rejected');
  isPolling = false;
  timer = setTimeout(() => { if (!document.hidden) poll(); }, EVERY_MS);
  if (failed !== undefined) return showSilence(failed.reason, last);
  take(answers[0].value);
  if (polls++ % TOP_KEYS_EVERY === 0) fetchJson('dashboard/keys').then(fillTopKeys, showNoTopKeys);
}
document.addEventListener('visibilitychange', () => {
  if (document.hidden || isPolling) return;
  clearTimeout(timer);
  poll();
});
poll();
browse(false);
`;
