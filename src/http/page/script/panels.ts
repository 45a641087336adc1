/** The dashboard's tables: slow log, commands, shards, and the hottest and biggest keys. */
export const PANELS = String.raw`
const COSTLY_SHOWN = 12;

function fillSlow({ slow, slowMicros, time }) {
  $('#slow-note').textContent = slowMicros < 0 ? 'It is off (slowlog-log-slower-than).' : 'The latest commands that took ' + WRITE.micros(slowMicros) + ' or more.';
  const day = (at) => time / 1000 - at < 12 * HOUR ? '' : new Date(at * 1000).toLocaleDateString() + ' ';
  fillTable('#slow', slow.map(({ at, micros, words, address, name }) =>
    row(day(at) + clock(at), WRITE.micros(micros), textCell([name, address].filter(Boolean).join(' ')), textCell(make('code', words)))), 'none');
}

function fillCostly(commands) {
  const all = Object.entries(commands).sort((a, b) => b[1].micros - a[1].micros), total = sumOf(all, ([, { micros }]) => micros) || 1;
  $('#costly-note').textContent = 'Since the start, estimated from a sample.';
  fillTable('#costly', all.slice(0, COSTLY_SHOWN).map(([name, { calls, micros, failed }]) =>
    row(textCell(name.replace('|', ' ')), Math.round(100 * micros / total) + ' %', scaled(calls), shown('micros')(micros / calls || null), scaled(failed))), 'none');
}

/** Rates are those since the previous poll. */
function fillShards(now, before) {
  const { shards } = now, seconds = (now.uptimeMs - before?.uptimeMs) / 1000;
  const rate = seconds > 0 && shards.length === before.shards.length ? (of) => Math.max(0, (of(now) - of(before)) / seconds) : undefined;
  $('#shards-note').textContent = 'The process has ' + WRITE.bytes(now.memory.resident) + ' of memory in all.';
  fillTable('#shards', shards.map((one, i) => {
    const perSecond = (of) => rate === undefined ? '\u2013' : scaled(rate(({ shards }) => of(shards[i])));
    return row(one.shard, scaled(one.keys), WRITE.bytes(one.usedBytes), perSecond((shard) => shard.direct), perSecond((shard) => shard.commands - shard.direct),
      WRITE.bytes(one.queuedBytes), WRITE.bytes(one.queuedPeak), perSecond((shard) => shard.rings), perSecond((shard) => shard.ringsBack), one.suspended,
      rate === undefined ? '\u2013' : WRITE.share(Math.min(1, rate(({ shards }) => shards[i].busyMicros) / 1e6)));
  }), 'none');
}

/** Links to the key's value, unless the name is truncated. */
function keyCell({ key, database, isWhole }) {
  const bytes = fromBase64(key), name = nameOf(bytes);
  const place = database === 0 ? '' : ' in db ' + database;
  if (!isWhole) return textCell(name + '\u2026' + place);
  return textCell(linkButton(name + place, () => { $('#db').value = database; view(bytes, database); }));
}

function fillTopKeys({ hottest, biggest }) {
  $('#hot-note').textContent = scaled(hottest.perSecond) + ' accesses a second, over about the last 20 s' + (hottest.sampledEvery > 1 ? '; from a sample of 1 in ' + hottest.sampledEvery : '');
  $('#big-note').textContent = biggest.isWhole ? scaled(biggest.looked) + ' keys were looked at' : scaled(biggest.looked) + ' of ' + scaled(biggest.of) + ' keys looked at so far';
  const fill = (selector, rows, otherwise) => refill($(selector), rows.length > 0 ? rows : [emptyRow(otherwise)]);
  fill('#hottest', hottest.keys.map((one) => row(keyCell(one), WRITE.rate(one.perSecond), WRITE.rate(one.writesPerSecond), WRITE.share(one.share))), hottest.perSecond > 0 ? 'no key stands out' : 'no accesses lately');
  fill('#biggest', biggest.keys.map((one) => row(keyCell(one), WRITE.bytes(one.bytes))), 'no keys');
}

function showNoTopKeys({ message }) {
  $('#hot-note').textContent = $('#big-note').textContent = 'Not available: ' + message;
  for (const selector of ['#hottest', '#biggest']) $(selector).replaceChildren();
}
`;
