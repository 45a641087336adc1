/** A stream's entries in the key browser (ordered.ts). A page's position is the ID at its top. */
export const STREAM = String.raw`
const PREVIEW_FIELDS = 8, FORM_FIELDS = 500;
const STREAM = {
  noun: 'entry', count: 'XLEN', columns: ['ID and time', 'Fields'], orders: ['Oldest first', 'Newest first'], target: 'ID, or time such as 2030-01-31 14:00',
  async read(owner, at) {
    const { key, db } = owner, [forward, backward, top, bottom] = owner.isReversed ? ['XREVRANGE', 'XRANGE', '+', '-'] : ['XRANGE', 'XREVRANGE', '-', '+'];
    const commands = [[forward, key, at ?? top, bottom, 'COUNT', PAGE_ROWS + 1]];
    if (at !== undefined) commands.push([backward, key, at, top, 'COUNT', PAGE_ROWS + 1]);
    const [entries, above = []] = await askBytes(commands, db), idOf = (entry) => entry && atob(entry[0]);
    const previous = above.filter((entry) => idOf(entry) !== at).slice(0, PAGE_ROWS).at(-1);
    return { rows: entries.slice(0, PAGE_ROWS).map((entry) => entryRow(owner, entry)), at, previous: idOf(previous), next: idOf(entries[PAGE_ROWS]) };
  },
  async find({ isReversed }, sought) {
    const text = sought.trim();
    if (/^\d+-\d+$/.test(text)) return text.split('-').map(BigInt).join('-');
    /* Without a time of day, a date would be taken as UTC. */
    const ms = /^\d+$/.test(text) ? BigInt(text) : Date.parse(text.includes(':') ? text.replace(' ', 'T') : text + 'T00:00');
    if (!(ms >= 0)) throw new Error('that is neither an ID nor a time');
    return ms + '-' + (isReversed ? 2n ** 64n - 1n : 0);
  },
  adding() {
    const more = [['Field', NO_BYTES], ['Value', NO_BYTES]];
    async function save(key, db, id, ...strings) {
      if (!/^[\d*-]+$/.test(id.trim())) throw new Error('an ID is * or two numbers, such as 5-0');
      const filled = strings.filter((bytes, i) => bytes.length + strings[i ^ 1].length > 0);
      if (filled.length === 0) throw new Error('an entry needs a field');
      return atob((await askBytes([['XADD', key, id.trim(), ...filled]], db))[0]);
    }
    return { title: 'New entry', inputs: [['ID (* for automatic)', '*'], ...more], more, save };
  },
};

/** Local time. Empty for an ID that is evidently a counter. */
function entryTime(id) {
  const ms = parseInt(id, 10);
  return ms < 1e11 || ms >= 1e13 ? '' : localTime(ms);
}
const localTime = (ms) => new Date(ms - new Date(ms).getTimezoneOffset() * 60000).toISOString().slice(0, -1).replace('T', ' ');

/** The first fields, each as a label and bytes. */
function fieldsOf(strings, most) {
  return Array.from({ length: Math.min(most, strings.length / 2) }, (_, i) => [preview(fromBase64(strings[2 * i])), fromBase64(strings[2 * i + 1])]);
}

function entryRow(owner, [name, strings]) {
  const id = atob(name), count = strings.length / 2;
  const fields = fieldsOf(strings, PREVIEW_FIELDS).flatMap(([field, bytes]) => [Object.assign(make('span', '', muted('span', field + ':\u00a0'), preview(bytes)), { className: 'field' }), ' ']);
  if (count > PREVIEW_FIELDS) fields.push(muted('i', 'and ' + (count - PREVIEW_FIELDS) + ' more'));
  const open = () => openItem(owner, {
    title: 'Entry ' + id + (count > FORM_FIELDS ? ', first ' + FORM_FIELDS + ' fields' : ''),
    inputs: fieldsOf(strings, FORM_FIELDS),
    async remove(key, db) { await askBytes([['XDEL', key, id]], db); },
  });
  return row(make('td', '', linkButton(id, open), muted('time', entryTime(id))), textCell(...fields));
}
`;
