/** A stream's consumer groups, and the consumers and oldest pending entries of the selected one. */
export const GROUPS = String.raw`
let groupRequests = 0;
/** An XINFO reply with its names decoded. */
const infoOf = (map) => Object.fromEntries(Object.entries(map).map(([name, value]) => [atob(name), value]));

/** The selected group is kept in the pager. */
async function showGroups(owner) {
  const request = ++groupRequests, { key, db } = owner;
  try {
    const groups = (await askBytes([['XINFO', 'GROUPS', key]], db))[0].map(infoOf);
    const selected = groups.find(({ name }) => name === owner.group?.name), name = selected && fromBase64(selected.name);
    const details = selected && await askBytes([['XINFO', 'CONSUMERS', key, name], ['XPENDING', key, name, '-', '+', PAGE_ROWS]], db);
    if (request !== groupRequests) return;
    owner.group = selected;
    fillTable('#group-rows', groups.map((group) => groupRow(owner, group)), 'none');
    $('#group').hidden = $('#group-edit').hidden = selected === undefined;
    if (selected !== undefined) showGroup(owner, name, ...details);
  } catch (error) {
    if (request === groupRequests) fillTable('#group-rows', [], error.message);
  }
}

function groupRow(owner, group) {
  const button = linkButton(preview(fromBase64(group.name)), () => { owner.group = group; showGroups(owner); });
  return row(textCell(button), digits(group.consumers), digits(group.pending), group.lag === null ? 'unknown' : digits(group.lag), atob(group['last-delivered-id']));
}

function showGroup(owner, group, consumers, pendingEntries) {
  $('#group-title').textContent = 'Group ' + preview(group);
  fillTable('#consumer-rows', consumers.map(infoOf).map(({ name, pending, idle }) => row(textCell(preview(fromBase64(name))), digits(pending), duration(idle))), 'none');
  fillTable('#pending-rows', pendingEntries.map(([id, consumer, idle, deliveries]) => {
    const button = linkButton(atob(id), () => openPending(owner, group, atob(id)));
    /* XNACK leaves an entry without a consumer or a time. */
    return row(make('td', '', button), textCell(idle < 0 ? make('i', 'released') : preview(fromBase64(consumer))), idle < 0 ? '\u2013' : duration(idle), deliveries);
  }), 'none');
}

async function openPending(owner, group, id) {
  const request = viewRequests;
  try {
    const [[entry]] = await askBytes([['XRANGE', owner.key, id, id]], owner.db);
    if (request !== viewRequests) return;
    openItem(owner, {
      title: (entry ? 'Entry ' : 'Deleted entry ') + id + ', pending in ' + preview(group),
      inputs: fieldsOf(entry?.[1] ?? [], FORM_FIELDS), isFixed: true, verb: 'Acknowledge',
      async save(key, db) { await askBytes([['XACK', key, group, id]], db); },
    });
  } catch (error) { $('#outcome').textContent = error.message; }
}

const GROUP_POSITION = 'Delivers entries after the ID (0 for all, $ for new ones)';
$('#group-add').addEventListener('click', () => openItem(pager, {
  title: 'New group',
  inputs: [['Name', NO_BYTES], [GROUP_POSITION, '$']],
  async save(key, db, name, id) { await askBytes([['XGROUP', 'CREATE', key, name, id.trim()]], db); },
}));
$('#group-edit').addEventListener('click', () => {
  const name = fromBase64(pager.group.name), shownId = atob(pager.group['last-delivered-id']);
  openItem(pager, {
    title: 'Group ' + preview(name),
    inputs: [[GROUP_POSITION, shownId]],
    async save(key, db, id) { if (id !== shownId) await askBytes([['XGROUP', 'SETID', key, name, id.trim()]], db); },
    async remove(key, db) { await askBytes([['XGROUP', 'DESTROY', key, name]], db); },
  });
});
`;
