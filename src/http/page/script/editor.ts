/** The dashboard's key editor (needs `http-writes`): create, delete, and change a value or its TTL. */
export const EDITOR = String.raw`
let mayWrite = false;
/** The key being edited; undefined for a new key. */
let edited, shownTtl;

function openEditor(one) {
  viewRequests++;
  if (one === undefined) showNothing('A new key.');
  edited = one;
  $('#actions').hidden = true;
  $('#edit').hidden = false;
  $('#edit-key').value = one === undefined ? '' : nameOf(one.key);
  $('#edit-key').readOnly = one !== undefined;
  const text = one === undefined ? '' : textOf(one.bytes);
  $('#edit-hex').checked = text === undefined;
  $('#edit-value').value = text ?? [...one.bytes].map(hexOf).join(' ');
  shownTtl = one === undefined || one.ttl < 0 ? '' : String(one.ttl / 1000);
  $('#edit-ttl').value = shownTtl;
  $('#outcome').textContent = '';
  (one === undefined ? $('#edit-key') : $('#edit-value')).focus();
}
function closeEditor() {
  edited = undefined;
  $('#edit').hidden = true;
  $('#actions').hidden = !mayWrite || chosen === undefined;
  $('#outcome').textContent = '';
  $('#delete').textContent = 'Delete';
}

function bytesOfHex(text) {
  const digits = text.replace(/\s/g, '');
  if (!/^([0-9a-f]{2})*$/i.test(digits)) throw new Error('that is no sequence of hexadecimal bytes');
  return Uint8Array.from(digits.match(/../g) ?? [], (byte) => parseInt(byte, 16));
}
/** The TTL options for SET. An unchanged field keeps the current expiry. */
function ttlWords() {
  const text = $('#edit-ttl').value.trim();
  if (edited !== undefined && text === shownTtl) return ['KEEPTTL'];
  if (text === '') return [];
  const ms = Math.round(Number(text) * 1000);
  if (!(ms > 0)) throw new Error('the time to live must be more than 0 seconds');
  return ['PX', ms];
}

async function save() {
  const isNew = edited === undefined;
  const key = isNew ? toBytes($('#edit-key').value) : edited.key;
  const text = $('#edit-value').value;
  const value = $('#edit-hex').checked ? bytesOfHex(text) : toBytes(text);
  const db = isNew ? $('#db').value : edited.db;
  const [reply] = await askBytes([['SET', key, value, ...ttlWords(), isNew ? 'NX' : 'XX']], db);
  if (reply === null) throw new Error(isNew ? 'there is such a key already' : 'the key is gone');
  await view(key, db);
  $('#outcome').textContent = 'Saved.';
  if (isNew) browse(false);
  else $('#edit-button').focus();
}

$('#edit').addEventListener('submit', async (event) => {
  event.preventDefault();
  try { await save(); } catch (error) { $('#outcome').textContent = error.message; }
});
$('#edit').addEventListener('keydown', (event) => {
  if (event.key === 'Escape') $('#cancel').click();
  if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) $('#edit').requestSubmit();
});
$('#cancel').addEventListener('click', () => { const back = edited === undefined ? '#new' : '#edit-button'; closeEditor(); $(back).focus(); });
$('#edit-button').addEventListener('click', () => openEditor(chosen));
$('#new').addEventListener('click', () => openEditor(undefined));
/** Deleting takes a second click to confirm. */
$('#delete').addEventListener('click', async () => {
  if ($('#delete').textContent === 'Delete') { $('#delete').textContent = 'Really delete'; return; }
  const { key, db } = chosen;
  closeEditor();
  try {
    const [count] = await askBytes([['DEL', key]], db);
    showNothing(nameOf(key) + (count === 0 ? ' was gone already' : ' is deleted'));
    browse(false);
  } catch (error) { $('#outcome').textContent = error.message; }
});
$('#delete').addEventListener('blur', () => { $('#delete').textContent = 'Delete'; });

function setMayWrite(may) {
  mayWrite = may;
  $('#writes').textContent = may ? 'May write (http-writes).' : 'Reading commands only; option http-writes lets it write.';
  $('#new').hidden = !may;
  $('#actions').hidden = !may || chosen === undefined;
}
`;
