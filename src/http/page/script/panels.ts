/** The dashboard's tiles and tables: current values, and rates since the previous poll. */
export const PANELS = String.raw`
function fillTiles(now, rate) {
  const seen = now.totals.hits + now.totals.misses;
  const perSecond = (of, write = WRITE.rate) => rate === undefined ? '\u2013' : write(rate(of));
  const bytesPerSecond = (of) => perSecond(of, (value) => WRITE.bytes(value) + '/s');
  const tiles = {
    commands: [perSecond(({ totals }) => totals.commands), scaled(now.totals.commands) + ' in all'],
    keys: [scaled(now.keys), now.shards.length + (now.shards.length === 1 ? ' shard' : ' shards')],
    memory: [WRITE.bytes(now.memory.used), WRITE.share(now.memory.used / now.memory.max) + ' of ' + WRITE.bytes(now.memory.max) + ', ' + now.memory.policy],
    hits: [seen === 0 ? '\u2013' : WRITE.share(now.totals.hits / seen), scaled(now.totals.misses) + ' misses'],
    clients: [String(now.clients.connected), now.totals.rejected + ' turned away'],
    traffic: [bytesPerSecond(({ totals }) => totals.bytesOut), 'out; in ' + bytesPerSecond(({ totals }) => totals.bytesIn)],
  };
  for (const [id, [value, note]] of Object.entries(tiles)) $('#tile-' + id).replaceChildren(value, make('small', note));
}

function fillSlow(slow) {
  fillTable('#slow', slow.map(({ at, micros, words }) => row(new Date(at * 1000).toLocaleTimeString(), WRITE.micros(micros), textCell(words))), 'none');
}

function fillShards(shards, rate) {
  fillTable('#shards', shards.map((one, i) => {
    const perSecond = (of) => rate === undefined ? '\u2013' : scaled(rate(({ shards }) => of(shards[i])));
    return row(one.shard, scaled(one.keys), WRITE.bytes(one.usedBytes), perSecond((shard) => shard.direct), perSecond((shard) => shard.commands - shard.direct),
      WRITE.bytes(one.queuedBytes), WRITE.bytes(one.queuedPeak), perSecond((shard) => shard.rings), perSecond((shard) => shard.ringsBack), one.suspended,
      rate === undefined ? '\u2013' : WRITE.share(Math.min(1, rate(({ shards }) => shards[i].busyMicros) / 1e6)));
  }), 'none');
}

/* Without a log there is nothing to show. */
function fillCluster(cluster) {
  $('#cluster').hidden = cluster === null;
  if (cluster === null) return;
  const { leader, term, commit, applied, log, snapshots, pending, quorum } = cluster;
  $('#log').textContent = [leader === '' ? 'no leader' : leader + ' leads', 'term ' + term, quorum.chosen !== 0 && 'write quorum ' + quorum.write,
    'committed ' + scaled(commit), 'applied ' + scaled(applied), pending.entries + ' waiting', WRITE.bytes(log.bytes) + ' in ' + log.segments + ' files',
    snapshots.last !== 0 && 'images ' + WRITE.bytes(snapshots.bytes), snapshots.isLoading && 'loading', log.error, snapshots.mismatch && 'NODES DIFFER: ' + snapshots.mismatch].filter(Boolean).join(' \u00b7 ');
  const known = (value) => value === null ? '\u2013' : scaled(value);
  fillTable('#nodes', cluster.nodes.map(({ name, role, isSelf, isConnected, clientAddress, match, lag }) =>
    row(textCell(isSelf ? name + ' (this one)' : name), textCell(role), textCell(isConnected ? 'connected' : 'unreachable'), textCell(clientAddress), known(match), known(lag))), 'none');
}

/** Links to the key's value, unless the name is truncated. */
function keyCell({ key, database, isWhole }) {
  const bytes = fromBase64(key), name = nameOf(bytes);
  const place = database === 0 ? '' : ' in db ' + database;
  if (!isWhole) return textCell(name + '\u2026' + place);
  const button = make('button', name + place);
  button.className = 'key';
  button.addEventListener('click', () => { $('#db').value = database; view(bytes, database); });
  return textCell(button);
}

function fillTopKeys({ hottest, biggest }) {
  $('#hot-note').textContent = scaled(hottest.perSecond) + ' accesses a second, over about the last 20 s' + (hottest.sampledEvery > 1 ? '; from a sample of 1 in ' + hottest.sampledEvery : '');
  $('#big-note').textContent = biggest.isWhole ? scaled(biggest.looked) + ' keys were looked at' : scaled(biggest.looked) + ' of ' + scaled(biggest.of) + ' keys looked at so far';
  refill('#hottest', hottest.keys, (one) => row(keyCell(one), WRITE.rate(one.perSecond), WRITE.rate(one.writesPerSecond), WRITE.share(one.share)), 'no accesses lately');
  refill('#biggest', biggest.keys, (one) => row(keyCell(one), WRITE.bytes(one.bytes)), 'no keys');
}
/** Skips the refresh while the table has focus, so that rows do not move under the user. */
function refill(selector, keys, toRow, otherwise) {
  if ($(selector).contains(document.activeElement)) return;
  fillTable(selector, keys.map(toRow), otherwise);
}
`;
