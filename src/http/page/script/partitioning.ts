/** A partitioned cluster on the dashboard: who owns which slots, each group's load, and the moves as arrows. */

import { SLOT_BINS } from '../../../engine/layout/bins.js';
import { BIN_SLOTS } from '../../../engine/layout/placement.js';

export const PARTITIONING = String.raw`
const BIN_SLOTS = ${BIN_SLOTS}, SLOT_BINS = ${SLOT_BINS}, ENDED_MOVES_SHOWN = 6, RANGES_SHOWN = 4;
const GROUP_COLORS = ['blue', 'green', 'violet', 'teal', 'pink', 'grey'];
/** By group id. A group keeps its color while others come and go. */
const groupColors = new Map();
function colorOf(id) {
  const i = groupColors.size;
  if (!groupColors.has(id)) groupColors.set(id, i < GROUP_COLORS.length ? 'var(--' + GROUP_COLORS[i] + ')' : 'hsl(' + i * 137.5 % 360 + ' 55% 50%)');
  return groupColors.get(id);
}
const painted = (name, className, id) => tinted(name, className, colorOf(id));
const groupCell = (id) => classed('left', make('td', '', painted('i', 'swatch', id), id));

function fillPartitioning({ groups, moves, replicas }, own) {
  for (const { id } of groups) colorOf(id);
  $('#cluster-note').textContent = [counted(groups.length, 'Raft group'), counted(new Set(groups.flatMap(({ nodes }) => nodes.map(({ name }) => name))).size, 'node'), counted(replicas, 'replica') + ' of each key',
    scaled(sumOf(groups, ({ keys }) => keys)) + ' keys', WRITE.bytes(sumOf(groups, ({ bytes }) => bytes))].join(' \u00b7 ');
  const running = moves.filter(({ endMs }) => endMs === 0);
  fillStrip(groups, running);
  const busiest = mostOf(groups, ({ requestsPerSecond }) => requestsPerSecond);
  replaceIfChanged($('#owners'), groups.map((group) =>
    groupBox(colorOf(group.id), 'Group ' + group.id, [...groupFacts(group, replicas, busiest), ...moveFacts(group, running)], group.nodes, own?.node)));
  const place = (id) => groups.findIndex((group) => group.id === id);
  drawArrows(running.map(({ from, to }) => [place(from), place(to), colorOf(to)]).filter((arrow) => !arrow.includes(-1)));
  const ended = moves.filter(({ endMs }) => endMs !== 0).slice(-ENDED_MOVES_SHOWN).reverse();
  $('#moves-note').textContent = 'Running and recent. A bin is ' + BIN_SLOTS + ' slots, or a database other than 0.';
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
  replaceIfChanged($('#strip'), cells);
}

/** The bar of requests compares the groups. Only leaders count them. */
function groupFacts({ isUp, nodes, slots, databases, keys, bytes, maxBytes, requestsPerSecond }, replicas, busiest) {
  const voters = nodes.filter(({ role }) => role !== 'learner').length;
  const state = !isUp ? 'down; figures of its last report' : voters < replicas ? voters + ' of ' + replicas + ' replicas' : 'up';
  const ranges = slots.slice(0, RANGES_SHOWN).map((range) => range.join('\u2013')).join(', ');
  const more = slots.length > RANGES_SHOWN ? ' and ' + (slots.length - RANGES_SHOWN) + ' more ranges' : '';
  const owned = (slots.length === 0 ? 'no slots' : 'slots ' + ranges + more) + (databases.length === 0 ? '' : '; ' + counted(databases.length, 'other database'));
  const memory = scaled(keys) + ' keys, ' + WRITE.bytes(bytes) + (maxBytes > 0 ? ', ' + Math.round(100 * bytes / maxBytes) + ' % full' : '');
  const requests = isUp ? [make('p', WRITE.rate(requestsPerSecond) + ' at its leader', bar(requestsPerSecond / busiest))] : [];
  return [flagged(make('p', state), !isUp), muted('p', owned), make('p', memory, maxBytes > 0 ? bar(bytes / maxBytes) : ''), ...requests];
}

/* Keys that change are sent again, so the count can pass the total before the move ends. */
const progressOf = ({ phase, sentKeys, keys }) => phase === 'done' ? 1 : Math.min(0.99, sentKeys / Math.max(1, keys));
const percentOf = (move) => Math.floor(progressOf(move) * 100) + ' %';

function moveFacts({ id }, running) {
  return running.filter(({ from, to }) => from === id || to === id).map((move) =>
    classed('move', make('p', (move.from === id ? 'gives ' : 'takes ') + counted(move.bins.length, 'bin') + (move.from === id ? ' to ' + move.to : ' from ' + move.from) + ': ' + percentOf(move))));
}

/** An arrow is the positions of two groups and a color. Each has a lane of its own to the left of the groups. */
let arrows = [];
function drawArrows(all) {
  arrows = all;
  const LANE = 10, edge = arrows.length === 0 ? 0 : 14 + LANE * Math.min(arrows.length, 6), boxes = $('#owners').children;
  $('#owners').style.marginLeft = edge + 'px';
  $('#arrows').replaceChildren(...arrows.map(([from, to, tint], i) => {
    const [start, end] = [from, to].map((place) => boxes[place].offsetTop + 22), lane = 2 + LANE * (i % 6);
    const path = document.createElementNS('http://www.w3.org/2000/svg', 'path');
    path.setAttribute('d', ['M', edge, start, 'H', lane, 'V', end, 'H', edge - 2, 'm -7 -6 l 7 6 l -7 6'].join(' '));
    path.style.stroke = tint;
    return path;
  }));
}
addEventListener('resize', () => drawArrows(arrows));

function moveRow(move) {
  const { from, to, bins, phase, error, sentKeys, sentBytes, startMs, endMs, heldMs } = move;
  const progress = tinted('td', 'left', colorOf(to));
  progress.append(bar(progressOf(move)), percentOf(move));
  return row(groupCell(from), groupCell(to), flagged(textCell(error === '' ? phase : phase + ': ' + error), phase === 'failed'),
    progress, bins.length, scaled(sentKeys), WRITE.bytes(sentBytes),
    endMs === 0 ? '\u2013' : WRITE.micros((endMs - startMs) * 1000), heldMs === 0 ? '\u2013' : WRITE.micros(heldMs * 1000));
}
`;
