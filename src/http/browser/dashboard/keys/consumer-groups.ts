/** A stream's consumer groups, and the consumers and oldest pending entries of the selected one. */
import { $, make, messageOf, setHidden } from '../../dom.js';
import { fromBase64, NO_BYTES, preview } from '../bytes.js';
import { fillTable, linkButton, row, textCell } from '../elements.js';
import { DASH, digits, duration } from '../numbers.js';
import { ask, askAll } from '../requests.js';
import { type Check, change } from './change.js';
import { openItem } from './item-form.js';
import { type KeyAddress, PAGE_ROWS, selection, showFailure } from './selection.js';
import { type Entry, fieldsOf } from './stream.js';

/** The replies of XINFO GROUPS, XINFO CONSUMERS and XPENDING. Their strings are in base64. */
interface Group {
  readonly name: string;
  readonly consumers: number;
  readonly pending: number;
  readonly lag: number | null;
  readonly 'last-delivered-id': string;
}
interface Consumer {
  readonly name: string;
  readonly pending: number;
  readonly idle: number;
}
type Pending = readonly [id: string, consumer: string, idle: number, deliveries: number];

const POSITION_LABEL = 'Delivers entries after the ID (0 for all, $ for new ones)';

let stream: KeyAddress | undefined;
let selected: Group | undefined;
/** Its place in the reply of XINFO GROUPS. */
let selectedAt = 0;
let requests = 0;

/** An XINFO reply with its names decoded. */
function infoOf<Info>(map: object): Info {
  return Object.fromEntries(Object.entries(map).map(([name, value]) => [atob(name), value])) as Info;
}

export function clearGroups(): void {
  selected = undefined;
  $('#group-rows').replaceChildren();
  setHidden(true, '#group', '#group-edit');
}

export async function showGroups(owner: KeyAddress): Promise<void> {
  const request = ++requests;
  stream = owner;
  try {
    const groups = (await ask<object[]>(owner.db, 'XINFO', 'GROUPS', owner.key)).map(infoOf<Group>);
    const group = groups.find(({ name }) => name === selected?.name);
    const details = group && (await readDetails(owner, fromBase64(group.name)));
    if (request !== requests) return;
    selected = group;
    selectedAt = groups.findIndex(({ name }) => name === group?.name);
    const rows = groups.map((one) => groupRow(owner, one));
    fillTable('#group-rows', rows);
    setHidden(details === undefined, '#group', '#group-edit');
    if (details === undefined) return;
    $('#group-title').textContent = details.title;
    fillTable('#consumer-rows', details.consumerRows);
    fillTable('#pending-rows', details.pendingRows);
  } catch (error) {
    if (request === requests) fillTable('#group-rows', [], messageOf(error));
  }
}

async function readDetails(owner: KeyAddress, group: Uint8Array) {
  const [consumers, pending] = await askAll<[object[], Pending[]]>(owner.db, [
    ['XINFO', 'CONSUMERS', owner.key, group],
    ['XPENDING', owner.key, group, '-', '+', PAGE_ROWS],
  ]);
  return {
    title: `Group ${preview(group)}`,
    consumerRows: consumers.map(infoOf<Consumer>).map(consumerRow),
    pendingRows: pending.map((entry) => pendingRow(owner, group, entry)),
  };
}

function groupRow(owner: KeyAddress, group: Group): HTMLElement {
  const button = linkButton(preview(fromBase64(group.name)), () => {
    selected = group;
    showGroups(owner);
  });
  const lag = group.lag === null ? 'unknown' : digits(group.lag);
  return row(textCell(button), digits(group.consumers), digits(group.pending), lag, atob(group['last-delivered-id']));
}

function consumerRow({ name, pending, idle }: Consumer): HTMLElement {
  return row(textCell(preview(fromBase64(name))), digits(pending), duration(idle));
}

function pendingRow(owner: KeyAddress, group: Uint8Array, [id, consumer, idle, deliveries]: Pending): HTMLElement {
  const button = linkButton(atob(id), () =>
    openPending(owner, group, atob(id), fromBase64(consumer)).catch(showFailure),
  );
  // XNACK leaves an entry without a consumer or a time.
  if (idle < 0) return row(make('td', button), textCell(make('i', 'released')), DASH, deliveries);
  return row(make('td', button), textCell(preview(fromBase64(consumer))), duration(idle), deliveries);
}

async function openPending(owner: KeyAddress, group: Uint8Array, id: string, consumer: Uint8Array): Promise<void> {
  const request = selection.viewRequests;
  const [entry] = await ask<Entry[]>(owner.db, 'XRANGE', owner.key, id, id);
  if (request !== selection.viewRequests) return;
  openItem(owner, {
    title: `${entry ? 'Entry' : 'Deleted entry'} ${id}, pending in ${preview(group)}`,
    inputs: fieldsOf(entry?.[1] ?? []),
    isFixed: true,
    verb: 'Acknowledge',
    async save(changed): Promise<undefined> {
      const otherwise = 'the entry has been acknowledged or claimed meanwhile';
      const isPending: Check = { read: ['XPENDING', group, id, id, 1], at: [0, 1], is: consumer, otherwise };
      await change(changed, [isPending], [['XACK', group, id]]);
    },
  });
}

$('#group-add').addEventListener('click', () =>
  openItem<[Uint8Array, string]>(stream, {
    title: 'New group',
    inputs: [
      ['Name', NO_BYTES],
      [POSITION_LABEL, '$'],
    ],
    async save(owner, [name, id]): Promise<undefined> {
      await change(owner, [], [['XGROUP CREATE', name, id.trim()]]);
    },
  }),
);
$('#group-edit').addEventListener('click', () => {
  if (selected === undefined) return;
  const name = fromBase64(selected.name);
  const shownId = atob(selected['last-delivered-id']);
  // A script gets each group as a list of names and values.
  const checks: Check[] = [
    { read: ['XINFO GROUPS'], at: [selectedAt, 1], is: name },
    { read: ['XINFO GROUPS'], at: [selectedAt, 7], is: shownId },
  ];
  openItem<[string]>(stream, {
    title: `Group ${preview(name)}`,
    inputs: [[POSITION_LABEL, shownId]],
    async save(owner, [id]): Promise<undefined> {
      if (id !== shownId) await change(owner, checks, [['XGROUP SETID', name, id.trim()]]);
    },
    remove: (owner) => change(owner, checks, [['XGROUP DESTROY', name]]),
  });
});
