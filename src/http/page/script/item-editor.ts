/**
 * The form for an element of a list, sorted set or stream, or for a group. It is built from a description: `title`,
 * `inputs`, optionally `more` (further inputs on request), and the actions `save` and `remove`. An input is a label and a
 * value: bytes, a line of text, or an array of choices. An action gets the key, the database and the inputs' values.
 */
export const ITEM_EDITOR = `
const NO_BYTES = new Uint8Array();

/** The owner has no key if that is new. */
function openItem(owner, form) {
  closeEditor();
  opened = { owner, form, readers: [], isReadOnly: !mayWrite || form.save === undefined, opener: document.activeElement };
  $('#actions').hidden = true;
  $('#item').hidden = false;
  $('#item-title').textContent = form.title;
  $('#item-inputs').replaceChildren();
  if (owner.key === undefined) addInput(['Key', '']);
  form.inputs.forEach(addInput);
  $('#item-save').hidden = opened.isReadOnly;
  $('#item-save').textContent = form.verb ?? 'Save';
  $('#item-more').hidden = form.more === undefined;
  $('#item-remove').hidden = !mayWrite || form.remove === undefined;
  $('#item-remove').textContent = 'Remove';
  ($('#item-0') ?? $('#item-cancel')).focus();
}

function addInput([title, value]) {
  const { readers } = opened, isReadOnly = opened.isReadOnly || opened.form.isFixed === true;
  const id = 'item-' + readers.length, isBytes = value instanceof Uint8Array, hexId = id + '-hex';
  const input = Array.isArray(value) ? make('select', '', ...value.map((choice) => make('option', choice))) : make(isBytes ? 'textarea' : 'input');
  Object.assign(input, { id, readOnly: isReadOnly, spellcheck: false, autocapitalize: 'off', autocomplete: 'off' });
  $('#item-inputs').append(make('label', title, input));
  if (typeof value === 'string') input.value = value;
  readers.push(() => isBytes ? enteredBytes('#' + id, '#' + hexId) : input.value);
  if (!isBytes) return input;
  const box = Object.assign(make('input'), { id: hexId, type: 'checkbox', disabled: isReadOnly, ariaLabel: title + ' as hexadecimal bytes' });
  $('#item-inputs').append(Object.assign(make('label', '', box, 'hex'), { className: 'line' }));
  fillBytes('#' + id, '#' + hexId, value);
  input.rows = Math.min(8, 1 + Math.floor(value.length / 50));
  return input;
}

/** Runs an action, then shows the same page again, or the one with the search text that the action returns. */
async function changeItem(action, outcome) {
  const state = opened, { owner } = state, isNewKey = owner.key === undefined;
  if (state.isBusy || !mayWrite || action === undefined) return;
  state.isBusy = true;
  try {
    const values = state.readers.map((read) => read());
    const key = owner.key ?? toBytes(values.shift()), db = owner.db ?? $('#db').value;
    if (isNewKey && (await askBytes([['EXISTS', key]], db))[0] === 1) throw new Error('there is such a key already');
    const sought = await action(key, db, ...values);
    if (state !== opened) return;
    if (!isNewKey && sought !== undefined) await aimAt(pager, sought);
    if (state !== opened) return;
    await view(key, db, !isNewKey);
    $('#outcome').textContent = outcome;
    if (isNewKey || chosen === undefined) browse(false);
    $('#element-add').focus();
  } catch (error) { $('#outcome').textContent = error.message; } finally { state.isBusy = false; }
}

/** The element may have been popped already, which is no failure of the write. */
async function aimAt(owner, sought) {
  const position = await ORDERED[owner.type].find(owner, sought).catch(() => owner.at);
  if (typeof position === 'number') owner.at = position - position % PAGE_ROWS;
  else owner.at = owner.isReversed ? undefined : position;
}

$('#item').addEventListener('submit', (event) => { event.preventDefault(); changeItem(opened.form.save, 'Saved.'); });
addShortcuts('#item', '#item-cancel');
onConfirmed('#item-remove', () => changeItem(opened.form.remove, 'Removed.'));
$('#item-more').addEventListener('click', () => opened.form.more.map(addInput)[0].focus());
$('#item-cancel').addEventListener('click', () => { const { opener } = opened; closeEditor(); opener.focus(); });
for (const [type, kind] of Object.entries(ORDERED)) {
  $('#new-' + type).addEventListener('click', () => { showNothing('A new ' + type + '.'); openItem({ type }, kind.adding()); });
}
`;
