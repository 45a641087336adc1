/** Polls the statistics once a second while the page is visible, and turns counters into rates. */
export const POLL = `
const EVERY_MS = 1000, TOP_KEYS_EVERY = 2;
let last, polls = 0, timer;

function take(now) {
  $('#version').textContent = now.version;
  $('#uptime').textContent = 'up ' + duration(now.uptimeMs);
  if (now.mayWrite !== mayWrite || last === undefined) setMayWrite(now.mayWrite);
  const before = last;
  last = now;
  const seconds = before === undefined ? 0 : (now.time - before.time) / 1000;
  const isSame = seconds > 0 && now.totals.commands >= before.totals.commands && now.shards.length === before.shards.length;
  const rate = isSame ? (of) => Math.max(0, (of(now) - of(before)) / seconds) : undefined;
  fillTiles(now, rate);
  fillSlow(now.slow);
  fillShards(now.shards, rate);
  fillCluster(now.cluster);
  fillPartitioning(now.partitioning, now.cluster?.node);
  if (rate === undefined) return;
  addPoints(now, before, seconds, rate);
  drawAll();
}

async function fetchJson(path) {
  const answer = await fetch(path);
  if (answer.ok) return answer.json();
  const problem = await answer.json().catch(() => ({}));
  throw new Error(problem.detail ?? 'the server answers with ' + answer.status);
}

async function poll() {
  try {
    take(await fetchJson('dashboard/figures'));
    if (polls++ % TOP_KEYS_EVERY === 0) fillTopKeys(await fetchJson('dashboard/keys'));
    $('#trouble').textContent = '';
  } catch (error) { $('#trouble').textContent = 'No figures: ' + error.message; }
  timer = document.hidden ? undefined : setTimeout(poll, EVERY_MS);
}
document.addEventListener('visibilitychange', () => { if (!document.hidden && timer === undefined) poll(); });
poll();
browse(false);
`;
