/** The form for one field or member: shows it whole and, with `http-writes`, adds, changes or removes it. */
export const ELEMENT_EDITOR = `
/** What the form shows: the owner (without a key if that is new), the element (undefined if new) and its TTL as text. */
let opened;

function openElement(owner, element) {
  closeEditor();
  const isHash = owner.type === 'hash', isNew = element === undefined, empty = new Uint8Array();
  opened = { owner, element, ttl: element?.ttl >= 0 ? String(element.ttl / 1000) : '', opener: document.activeElement };
  $('#actions').hidden = true;
  $('#element').hidden = false;
  $('#element-title').textContent = COLLECTIONS[owner.type].title;
  $('#element-key').value = '';
  $('#element-ttl').value = opened.ttl;
  fillBytes('#element-name', '#element-name-hex', element?.name ?? empty);
  fillBytes('#element-value', '#element-value-hex', element?.bytes ?? empty);
  showInputs('#element-key', owner.key === undefined);
  showInputs('#element-value, #element-value-hex', isHash && (isNew || element.bytes !== undefined));
  showInputs('#element-ttl', isHash);
  $('#element-name').readOnly = $('#element-name-hex').disabled = !mayWrite || (isHash && !isNew);
  $('#element-value').readOnly = $('#element-value-hex').disabled = $('#element-ttl').readOnly = $('#element-save').hidden = !mayWrite;
  $('#element-remove').hidden = !mayWrite || isNew;
  $('#element-remove').textContent = 'Remove';
  ($('#element label:not([hidden]) :read-write') ?? $('#element-name')).focus();
}

/** Each of the next three returns the names that it added and removed. */
async function saveField(key, db, { element, ttl }) {
  const name = enteredBytes('#element-name', '#element-name-hex'), value = enteredBytes('#element-value', '#element-value-hex');
  const isNew = element === undefined, expiry = ttlWords('#element-ttl', isNew ? undefined : ttl);
  /* An untouched value is not written back: another client may have changed it. */
  if (isNew || (element.bytes !== undefined && toBase64(value) !== toBase64(element.bytes))) {
    const [done] = await askBytes([['HSETEX', key, isNew ? 'FNX' : 'FXX', ...expiry, 'FIELDS', 1, name, value]], db);
    if (done === 0) throw new Error(isNew ? 'there is such a field already' : 'the field is gone');
  } else if (expiry[0] !== 'KEEPTTL') {
    const head = expiry.length === 0 ? ['HPERSIST', key] : ['HPEXPIRE', key, expiry[1]];
    const [[code]] = await askBytes([[...head, 'FIELDS', 1, name]], db);
    if (code === -2) throw new Error('the field is gone');
  }
  return isNew ? { added: name } : {};
}

async function saveMember(key, db, { element }) {
  const name = enteredBytes('#element-name', '#element-name-hex');
  if (element !== undefined && toBase64(name) === toBase64(element.name)) return {};
  /* Add first, so that a failure loses nothing and the key keeps its TTL. */
  const [count] = await askBytes([['SADD', key, name]], db);
  if (count === 0) throw new Error('there is such a member already');
  if (element !== undefined) await askBytes([['SREM', key, element.name]], db);
  return { added: name, removed: element?.name };
}

async function removeElement(key, db, { owner, element }) {
  await askBytes([[COLLECTIONS[owner.type].remove, key, element.name]], db);
  return { removed: element.name };
}

/** Runs a change, then shows the same page again, with an added element at its top. */
async function changeElement(change, outcome) {
  const form = opened, { owner } = form, isNewKey = owner.key === undefined;
  if (form.isBusy || !mayWrite) return;
  form.isBusy = true;
  const key = owner.key ?? toBytes($('#element-key').value), db = owner.db ?? $('#db').value;
  try {
    if (isNewKey && (await askBytes([['EXISTS', key]], db))[0] === 1) throw new Error('there is such a key already');
    if (form !== opened) return;
    const { added, removed } = await change(key, db, form);
    if (form !== opened) return;
    if (!isNewKey) {
      const changed = [added, removed].filter(Boolean).map(toBase64);
      listing.names = listing.names.filter((name) => !changed.includes(name));
      if (added !== undefined) listing.names.splice(listing.from, 0, toBase64(added));
    }
    await view(key, db, !isNewKey);
    $('#outcome').textContent = outcome;
    if (added !== undefined) $('#elements .scroll').scrollTop = 0;
    if (isNewKey || chosen === undefined) browse(false);
    $('#element-add').focus();
  } catch (error) { $('#outcome').textContent = error.message; } finally { form.isBusy = false; }
}

$('#element').addEventListener('submit', (event) => {
  event.preventDefault();
  changeElement(opened.owner.type === 'hash' ? saveField : saveMember, 'Saved.');
});
addShortcuts('#element', '#element-cancel');
onConfirmed('#element-remove', () => changeElement(removeElement, 'Removed.'));
$('#element-cancel').addEventListener('click', () => { const { opener } = opened; closeEditor(); opener.focus(); });
$('#element-add').addEventListener('click', () => chosen.type in ORDERED ? openItem(chosen, ORDERED[chosen.type].adding()) : openElement(listing));
for (const type of Object.keys(COLLECTIONS)) {
  $('#new-' + type).addEventListener('click', () => { showNothing('A new ' + type + '.'); openElement({ type }); });
}
`;
