/** The dashboard's tables: slow log, commands, shards, and the hottest and biggest keys. */
import { sumOf } from '../../../base/sum.js';
import type { DashboardStats } from '../../page/stats.js';
import type { ShownKey, TopKeys } from '../../page/top-keys.js';
import { $, $input, make, messageOf } from '../dom.js';
import { fromBase64, nameOf } from './bytes.js';
import { fillTable, linkButton, refill, row, rowsOr, textCell } from './elements.js';
import { HOUR } from './history.js';
import { view } from './keys/view.js';
import { clock, orDash, scaled, WRITE } from './numbers.js';

const COSTLY_SHOWN = 12;

export function fillSlow({ slow, slowMicros, time, whyNoKeys }: DashboardStats): void {
  $('#slow-note').textContent =
    slowMicros < 0
      ? 'It is off (slowlog-log-slower-than).'
      : `The latest commands that took ${WRITE.micros(slowMicros)} or more.`;
  const day = (at: number) => (time / 1000 - at < 12 * HOUR ? '' : `${new Date(at * 1000).toLocaleDateString()} `);
  const rows = slow.map(({ at, micros, words, address, name }) => {
    const client = [name, address].filter(Boolean).join(' ');
    return row(day(at) + clock(at), WRITE.micros(micros), textCell(client), textCell(make('code', words)));
  });
  fillTable('#slow', rows, whyNoKeys === null ? 'none' : `Not available: ${whyNoKeys}`);
}

export function fillCostly({ commands }: DashboardStats): void {
  const all = Object.entries(commands).sort((a, b) => b[1].micros - a[1].micros);
  const total = sumOf(all, ([, { micros }]) => micros) || 1;
  $('#costly-note').textContent = 'Since the start, estimated from a sample.';
  const rows = all.slice(0, COSTLY_SHOWN).map(([name, { calls, micros, failed }]) => {
    const share = `${Math.round((100 * micros) / total)} %`;
    const mean = orDash('micros', micros / calls || null);
    return row(textCell(name.replace('|', ' ')), share, scaled(calls), mean, scaled(failed));
  });
  fillTable('#costly', rows);
}

/** Rates are those since the previous poll. */
export function fillShards(now: DashboardStats, before: DashboardStats | undefined): void {
  const seconds = before?.shards.length === now.shards.length ? (now.uptimeMs - before.uptimeMs) / 1000 : 0;
  const runner = now.lane === 'ring' ? "the shards' threads" : 'the main thread, while their shard is idle';
  $('#shards-note').textContent =
    `Commands now run on ${runner}. The process has ${WRITE.bytes(now.memory.resident)} of memory in all.`;
  const rows = now.shards.map((shard, i) => {
    const old = before?.shards[i];
    const rate = (of: (one: typeof shard) => number) =>
      old !== undefined && seconds > 0 ? Math.max(0, (of(shard) - of(old)) / seconds) : null;
    const perSecond = (of: (one: typeof shard) => number) => orDash('count', rate(of));
    const busyMicros = rate((one) => one.busyMicros);
    return row(
      shard.shard,
      scaled(shard.keys),
      WRITE.bytes(shard.usedBytes),
      perSecond((one) => one.direct),
      perSecond((one) => one.commands - one.direct),
      WRITE.bytes(shard.queuedBytes),
      WRITE.bytes(shard.queuedPeak),
      perSecond((one) => one.rings),
      perSecond((one) => one.ringsBack),
      shard.suspended,
      orDash('share', busyMicros && Math.min(1, busyMicros / 1e6)),
    );
  });
  fillTable('#shards', rows);
}

/** Links to the key's value, unless the name is truncated. */
function keyCell({ key, database, isWhole }: ShownKey): HTMLElement {
  const bytes = fromBase64(key);
  const place = database === 0 ? '' : ` in db ${database}`;
  if (!isWhole) return textCell(`${nameOf(bytes)}…${place}`);
  return textCell(
    linkButton(nameOf(bytes) + place, () => {
      $input('#db').value = String(database);
      view(bytes, database);
    }),
  );
}

export function fillTopKeys({ hottest, biggest }: TopKeys): void {
  const sample = hottest.sampledEvery > 1 ? `; from a sample of 1 in ${hottest.sampledEvery}` : '';
  $('#hot-note').textContent = `${scaled(hottest.perSecond)} accesses a second, over about the last 20 s${sample}`;
  $('#big-note').textContent = biggest.isWhole
    ? `${scaled(biggest.looked)} keys were looked at`
    : `${scaled(biggest.looked)} of ${scaled(biggest.of)} keys looked at so far`;
  const hot = hottest.keys.map((one) =>
    row(keyCell(one), WRITE.rate(one.perSecond), WRITE.rate(one.writesPerSecond), WRITE.share(one.share)),
  );
  const big = biggest.keys.map((one) => row(keyCell(one), WRITE.bytes(one.bytes)));
  refill('#hottest', rowsOr(hot, hottest.perSecond > 0 ? 'no key stands out' : 'no accesses lately'));
  refill('#biggest', rowsOr(big, 'no keys'));
}

export function showNoTopKeys(error: unknown): void {
  for (const note of ['#hot-note', '#big-note']) $(note).textContent = `Not available: ${messageOf(error)}`;
  for (const table of ['#hottest', '#biggest']) $(table).replaceChildren();
}
