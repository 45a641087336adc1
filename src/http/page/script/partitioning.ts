/** A partitioned cluster on the dashboard: who owns which slots, the load of each node, and the moves. */

import { SLOT_BINS } from '../../../engine/layout/bins.js';
import { BIN_SLOTS } from '../../../engine/layout/placement.js';

export const PARTITIONING = String.raw`
const BIN_SLOTS = ${BIN_SLOTS}, SLOT_BINS = ${SLOT_BINS}, ENDED_MOVES_SHOWN = 6, RANGES_SHOWN = 4;
const GROUP_COLORS = ['blue', 'amber', 'green', 'violet', 'red', 'grey'];
/** By group id. A group keeps its color while others come and go. */
const groupColors = new Map();
function colorOf(id) {
  const i = groupColors.size;
  if (!groupColors.has(id)) groupColors.set(id, i < GROUP_COLORS.length ? 'var(--' + GROUP_COLORS[i] + ')' : 'hsl(' + i * 137.5 % 360 + ' 55% 50%)');
  return groupColors.get(id);
}
function painted(name, className, id) {
  const element = make(name);
  element.className = className;
  element.style.setProperty('--group', colorOf(id));
  return element;
}
function groupCell(id) {
  const cell = make('td', '', painted('i', 'swatch', id), id);
  cell.className = 'left';
  return cell;
}
const counted = (count, word) => count + ' ' + word + (count === 1 ? '' : 's');
function flagged(cell, isBad) {
  cell.classList.toggle('bad', isBad);
  return cell;
}
function barCell(id, share, text) {
  const bar = painted('span', 'bar', id);
  bar.style.setProperty('--share', Math.min(1, share || 0) * 100 + '%');
  const cell = make('td', '', bar, make('span', text));
  cell.className = 'measured';
  return cell;
}

function fillPartitioning(cluster, self) {
  $('#partitioning').hidden = cluster === null;
  if (cluster === null) return;
  const { groups, moves, replicas } = cluster;
  const sum = (of) => groups.reduce((total, group) => total + of(group), 0);
  $('#partitioning-note').textContent = [counted(groups.length, 'group'), counted(sum(({ nodes }) => nodes.length), 'node'), counted(replicas, 'replica') + ' of each key',
    scaled(sum(({ keys }) => keys)) + ' keys', WRITE.bytes(sum(({ bytes }) => bytes))].join(' \u00b7 ');
  const running = moves.filter(({ endMs }) => endMs === 0);
  fillStrip(groups, running);
  fillTable('#owners', groups.map((group) => ownerRow(group, replicas)), 'none');
  fillLoads(groups, self);
  const ended = moves.filter(({ endMs }) => endMs !== 0).slice(-ENDED_MOVES_SHOWN).reverse();
  fillTable('#moves', [...running, ...ended].map(moveRow), 'none lately');
}

/** A cell for each bin of database 0. A bin that moves is striped with its target's color. */
function fillStrip(groups, running) {
  const cells = Array.from({ length: SLOT_BINS }, (_, bin) => {
    const owner = groups.find(({ bins }) => bins.includes(bin));
    if (owner === undefined) return make('i');
    const move = running.find(({ from, bins }) => from === owner.id && bins.includes(bin));
    const cell = painted('i', (move ? 'moving' : '') + (owner.isUp ? '' : ' down'), owner.id);
    if (move) cell.style.setProperty('--target', colorOf(move.to));
    cell.title = 'slots ' + bin * BIN_SLOTS + '\u2013' + ((bin + 1) * BIN_SLOTS - 1) + ': group ' + owner.id + (move ? ', moving to ' + move.to : '');
    return cell;
  });
  // Replacing unchanged cells would close a tooltip.
  const strip = $('#strip');
  if (!cells.every((cell, bin) => cell.isEqualNode(strip.children[bin] ?? null))) strip.replaceChildren(...cells);
}

function ownerRow({ id, isUp, nodes, bins, slots, databases }, replicas) {
  const voters = nodes.filter(({ role }) => role !== 'learner').length;
  const state = !isUp ? 'down' : voters < replicas ? voters + ' of ' + replicas + ' replicas' : 'up';
  const ranges = slots.slice(0, RANGES_SHOWN).map((range) => range.join('\u2013')).join(', ');
  const more = slots.length > RANGES_SHOWN ? ' and ' + (slots.length - RANGES_SHOWN) + ' more' : '';
  return row(groupCell(id), flagged(textCell(state), !isUp), textCell(nodes.map(({ name }) => name).join(', ')), textCell(ranges + more || 'none'), bins.length, databases.length);
}

/** Bars compare the nodes: the fullest or busiest one has the whole width. Only leaders report requests. */
function fillLoads(groups, self) {
  const most = (field) => Math.max(...groups.map((group) => group[field]));
  fillTable('#loads', groups.flatMap((group) => group.nodes.map(({ name, role, isConnected, isDraining }) => {
    const { id, keys, bytes, maxBytes, requestsPerSecond } = group;
    const state = [role, isDraining && 'draining', !isConnected && 'unreachable'].filter(Boolean).join(', ');
    const memory = WRITE.bytes(bytes) + (maxBytes > 0 ? ', ' + Math.round(100 * bytes / maxBytes) + ' % full' : '');
    return row(textCell(name === self ? name + ' (this one)' : name), groupCell(id), flagged(textCell(state), !isConnected),
      barCell(id, keys / most('keys'), scaled(keys)), barCell(id, bytes / most('bytes'), memory),
      role === 'leader' && group.isUp ? barCell(id, requestsPerSecond / most('requestsPerSecond'), WRITE.rate(requestsPerSecond)) : barCell(id, 0, '\u2013'));
  })), 'none');
}

function moveRow({ from, to, bins, phase, error, keys, sentKeys, sentBytes, startMs, endMs, heldMs }) {
  // Keys that change are sent again, so the count can pass the total before the move ends.
  const share = phase === 'done' ? 1 : Math.min(0.99, sentKeys / Math.max(1, keys));
  return row(groupCell(from), groupCell(to), flagged(textCell(error === '' ? phase : phase + ': ' + error), phase === 'failed'),
    barCell(to, share, Math.floor(share * 100) + ' %'), bins.length, scaled(sentKeys), WRITE.bytes(sentBytes),
    endMs === 0 ? '\u2013' : WRITE.micros((endMs - startMs) * 1000), heldMs === 0 ? '\u2013' : WRITE.micros(heldMs * 1000));
}
`;
