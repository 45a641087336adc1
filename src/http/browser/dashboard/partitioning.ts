/** A partitioned cluster on the dashboard: who owns which slots, each group's load, and the moves as arrows. */
import { sumOf } from '../../../base/sum.js';
import { SLOT_BINS } from '../../../engine/layout/bins.js';
import { BIN_SLOTS } from '../../../engine/layout/placement.js';
import type { DashboardStats } from '../../page/stats.js';
import { $, classed, find, make, muted } from '../dom.js';
import { bar, fillTable, flagged, replaceIfChanged, row, textCell, tinted } from './elements.js';
import { groupBox } from './group-box.js';
import { counted, DASH, mostOf, scaled, WRITE } from './numbers.js';

type Partitioning = NonNullable<DashboardStats['partitioning']>;
type Group = Partitioning['groups'][number];
type Move = Partitioning['moves'][number];

/** Between two groups, by their positions in the list. */
interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly tint: string;
}

const ENDED_MOVES_SHOWN = 6;
const RANGES_SHOWN = 4;
const GROUP_COLORS = ['blue', 'green', 'violet', 'teal', 'pink', 'grey'];
/** Each arrow has a lane of its own to the left of the groups. */
const LANES = 6;
const LANE_PIXELS = 10;

/** Group ids in the order in which they were first seen. A group keeps its colour while others come and go. */
const seen: string[] = [];
let arrows: readonly Arrow[] = [];

function colorOf(id: string): string {
  if (!seen.includes(id)) seen.push(id);
  const i = seen.indexOf(id);
  return i < GROUP_COLORS.length ? `var(--${GROUP_COLORS[i]})` : `hsl(${(i * 137.5) % 360} 55% 50%)`;
}

/** `others` are boxes that follow those of the groups. */
export function fillPartitioning(
  { groups, moves, replicas }: Partitioning,
  self: string | undefined,
  others: readonly HTMLElement[],
): void {
  const names = new Set(groups.flatMap(({ nodes }) => nodes.map(({ name }) => name)));
  $('#cluster-note').textContent = [
    counted(groups.length, 'Raft group'),
    counted(names.size, 'node'),
    `${counted(replicas, 'replica')} of each key`,
    `${scaled(sumOf(groups, ({ keys }) => keys))} keys`,
    WRITE.bytes(sumOf(groups, ({ bytes }) => bytes)),
  ].join(' · ');

  const running = moves.filter(({ endMs }) => endMs === 0);
  const busiest = mostOf(groups, ({ requestsPerSecond }) => requestsPerSecond);
  const boxes = groups.map((group) => {
    const facts = [...groupFacts(group, replicas, busiest), ...moveFacts(group, running)];
    return groupBox({ tint: colorOf(group.id), title: `Group ${group.id}`, facts, nodes: group.nodes }, self);
  });
  replaceIfChanged('#owners', [...boxes, ...others]);
  const cells = Array.from({ length: SLOT_BINS }, (_, bin) => binCell(bin, groups, running));
  replaceIfChanged('#strip', cells);
  const place = (id: string) => groups.findIndex((group) => group.id === id);
  const all = running.map(({ from, to }) => ({ from: place(from), to: place(to), tint: colorOf(to) }));
  drawArrows(all.filter(({ from, to }) => from >= 0 && to >= 0));

  const ended = moves.filter(({ endMs }) => endMs !== 0).slice(-ENDED_MOVES_SHOWN);
  $('#moves-note').textContent = `Running and recent. A bin is ${BIN_SLOTS} slots, or a database other than 0.`;
  fillTable('#moves', [...running, ...ended.reverse()].map(moveRow), 'none lately');
}

/** A bin of database 0 in the strip of slots. While it moves, it is striped with its target's colour. */
function binCell(bin: number, groups: readonly Group[], running: readonly Move[]): HTMLElement {
  const owner = groups.find(({ bins }) => bins.includes(bin));
  if (owner === undefined) return make('i');
  const move = running.find(({ from, bins }) => from === owner.id && bins.includes(bin));
  const cell = tinted('i', (move ? 'moving' : '') + (owner.isUp ? '' : ' down'), colorOf(owner.id));
  if (move) cell.style.setProperty('--target', colorOf(move.to));
  const slots = `${bin * BIN_SLOTS}–${(bin + 1) * BIN_SLOTS - 1}`;
  cell.title = `slots ${slots}: group ${owner.id}${move ? `, moving to ${move.to}` : ''}`;
  return cell;
}

/** The bar of requests compares the groups. Only leaders count them. */
function groupFacts(group: Group, replicas: number, busiest: number): HTMLElement[] {
  const { isUp, nodes, keys, bytes, maxBytes, requestsPerSecond } = group;
  const voters = nodes.filter(({ role }) => role !== 'learner').length;
  const whileUp = voters < replicas ? `${voters} of ${replicas} replicas` : 'up';
  const memory = make('p', `${scaled(keys)} keys, ${WRITE.bytes(bytes)}`);
  if (maxBytes > 0) memory.append(`, ${Math.round((100 * bytes) / maxBytes)} % full`, bar(bytes / maxBytes));
  return [
    flagged(make('p', isUp ? whileUp : 'down; figures of its last report'), !isUp),
    muted('p', ownedText(group)),
    memory,
    ...(isUp ? [make('p', `${WRITE.rate(requestsPerSecond)} at its leader`, bar(requestsPerSecond / busiest))] : []),
  ];
}

function ownedText({ slots, databases }: Group): string {
  const ranges = slots.slice(0, RANGES_SHOWN).map((range) => range.join('–'));
  const more = slots.length > RANGES_SHOWN ? ` and ${slots.length - RANGES_SHOWN} more ranges` : '';
  const others = databases.length === 0 ? '' : `; ${counted(databases.length, 'other database')}`;
  return (slots.length === 0 ? 'no slots' : `slots ${ranges.join(', ')}${more}`) + others;
}

/** Keys that change are sent again, so the count can pass the total before the move ends. */
function progressOf({ phase, sentKeys, keys }: Move): number {
  return phase === 'done' ? 1 : Math.min(0.99, sentKeys / Math.max(1, keys));
}

const percentOf = (move: Move): string => `${Math.floor(progressOf(move) * 100)} %`;

function moveFacts({ id }: Group, running: readonly Move[]): HTMLElement[] {
  return running
    .filter(({ from, to }) => from === id || to === id)
    .map((move) => {
      const bins = counted(move.bins.length, 'bin');
      const what = move.from === id ? `gives ${bins} to ${move.to}` : `takes ${bins} from ${move.from}`;
      return classed('move', make('p', `${what}: ${percentOf(move)}`));
    });
}

export function drawArrows(all: readonly Arrow[]): void {
  arrows = all;
  const edge = arrows.length === 0 ? 0 : 14 + LANE_PIXELS * Math.min(arrows.length, LANES);
  $('#owners').style.marginLeft = `${edge}px`;
  const heightOf = (place: number) => $(`#owners > :nth-child(${place + 1})`).offsetTop + 22;
  const paths = arrows.map(({ from, to, tint }, i) => {
    const lane = 2 + LANE_PIXELS * (i % LANES);
    const path = document.createElementNS('http://www.w3.org/2000/svg', 'path');
    path.setAttribute(
      'd',
      `M ${edge} ${heightOf(from)} H ${lane} V ${heightOf(to)} H ${edge - 2} m -7 -6 l 7 6 l -7 6`,
    );
    path.style.stroke = tint;
    return path;
  });
  find('#arrows', SVGSVGElement).replaceChildren(...paths);
}

function moveRow(move: Move): HTMLElement {
  const { from, to, bins, phase, error, sentKeys, sentBytes, startMs, endMs, heldMs } = move;
  const groupCell = (id: string) => classed('left', make('td', tinted('i', 'swatch', colorOf(id)), id));
  const progress = tinted('td', 'left', colorOf(to));
  progress.append(bar(progressOf(move)), percentOf(move));
  return row(
    groupCell(from),
    groupCell(to),
    flagged(textCell(error === '' ? phase : `${phase}: ${error}`), phase === 'failed'),
    progress,
    bins.length,
    scaled(sentKeys),
    WRITE.bytes(sentBytes),
    endMs === 0 ? DASH : WRITE.micros((endMs - startMs) * 1000),
    heldMs === 0 ? DASH : WRITE.micros(heldMs * 1000),
  );
}

addEventListener('resize', () => drawArrows(arrows));
