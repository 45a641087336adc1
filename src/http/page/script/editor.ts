/** The dashboard's key editor (needs `http-writes`): create, delete, and change a value or its TTL. */
export const EDITOR = `
let mayWrite = false;
/** The key being edited; undefined for a new key. */
let edited, shownTtl;

function openEditor(one) {
  viewRequests++;
  closeEditor();
  if (one === undefined) showNothing('A new key.');
  edited = one;
  $('#actions').hidden = true;
  $('#edit').hidden = false;
  $('#edit-key').value = one === undefined ? '' : nameOf(one.key);
  $('#edit-key').readOnly = one !== undefined;
  fillBytes('#edit-value', '#edit-hex', one?.bytes ?? new Uint8Array());
  showInputs('#edit-value, #edit-hex', one === undefined || one.type === 'string');
  shownTtl = one === undefined || one.ttl < 0 ? '' : String(one.ttl / 1000);
  $('#edit-ttl').value = shownTtl;
  $('#outcome').textContent = '';
  $('#edit label:not([hidden]) :read-write').focus();
}
function closeEditor() {
  edited = opened = undefined;
  $('#edit').hidden = $('#element').hidden = $('#item').hidden = true;
  $('#actions').hidden = !mayWrite || chosen === undefined;
  $('#outcome').textContent = '';
  $('#delete').textContent = 'Delete';
}

async function save() {
  const isNew = edited === undefined;
  const key = isNew ? toBytes($('#edit-key').value) : edited.key;
  const db = isNew ? $('#db').value : edited.db;
  const expiry = ttlWords('#edit-ttl', isNew ? undefined : shownTtl);
  if (isNew || edited.type === 'string') {
    const [reply] = await askBytes([['SET', key, enteredBytes('#edit-value', '#edit-hex'), ...expiry, isNew ? 'NX' : 'XX']], db);
    if (reply === null) throw new Error(isNew ? 'there is such a key already' : 'the key is gone');
  } else if (expiry[0] !== 'KEEPTTL') {
    const [found] = await askBytes([['EXISTS', key], expiry.length === 0 ? ['PERSIST', key] : ['PEXPIRE', key, expiry[1]]], db);
    if (found === 0) throw new Error('the key is gone');
  }
  await view(key, db);
  $('#outcome').textContent = 'Saved.';
  if (isNew) browse(false);
  else $('#edit-button').focus();
}

$('#edit').addEventListener('submit', async (event) => {
  event.preventDefault();
  try { await save(); } catch (error) { $('#outcome').textContent = error.message; }
});
addShortcuts('#edit', '#cancel');
$('#cancel').addEventListener('click', () => { const back = edited === undefined ? '#new' : '#edit-button'; closeEditor(); $(back).focus(); });
$('#edit-button').addEventListener('click', () => openEditor(chosen));
$('#new').addEventListener('click', () => openEditor(undefined));
onConfirmed('#delete', async () => {
  const { key, db } = chosen;
  closeEditor();
  try {
    const [count] = await askBytes([['DEL', key]], db);
    showNothing(nameOf(key) + (count === 0 ? ' was gone already' : ' is deleted'));
    browse(false);
  } catch (error) { $('#outcome').textContent = error.message; }
});

function setMayWrite(may) {
  mayWrite = may;
  $('#writes').textContent = may ? 'May write (http-writes).' : 'Reading commands only; option http-writes lets it write.';
  for (const control of document.querySelectorAll('[id^=new], #group-actions')) control.hidden = !may;
  $('#actions').hidden = !may || chosen === undefined || edited !== undefined || opened !== undefined;
}
`;
