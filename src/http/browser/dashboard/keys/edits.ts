/** The buttons that open and submit the editors (they need `http-writes`), and what is shown after a change. */
import { $, $input, find, onSubmit } from '../../dom.js';
import { nameOf, toBytes } from '../bytes.js';
import { ask } from '../requests.js';
import { type NameChange, openElement, removeElement, saveElement } from './element-form.js';
import { openItem, readItem } from './item-form.js';
import { openKey, saveKey } from './key-form.js';
import { aimAt, ORDERED } from './ordered.js';
import { searchKeys } from './search.js';
import { closeEditor, type KeyAddress, selection, showFailure, showNothing, showOutcome } from './selection.js';
import { isUnordered, noteNameChange } from './unordered.js';
import { view } from './view.js';

async function submitKey(): Promise<void> {
  const isNew = selection.editor?.owner === undefined;
  const { key, db } = await saveKey();
  await view(key, db);
  showOutcome('Saved.');
  if (isNew) searchKeys();
  else $('#edit-button').focus();
}

async function deleteKey({ key, db }: KeyAddress): Promise<void> {
  closeEditor();
  const count = await ask(db, 'DEL', key);
  showNothing(nameOf(key) + (count === 0 ? ' was gone already' : ' is deleted'));
  searchKeys();
}

/** A change to a key's elements. */
interface Change<Result> {
  /** The text in the input for a new key's name. */
  readonly newKey: string;
  readonly write: (owner: KeyAddress) => Promise<Result> | undefined;
  /** Chooses the page to show after a change to an existing key. */
  readonly choosePage?: (result: Result) => unknown;
}

/** Makes the open editor's change and shows the key again. It stops as soon as the user has left that editor. */
async function changeElements<Result>(outcome: string, { newKey, write, choosePage }: Change<Result>): Promise<void> {
  const { editor } = selection;
  if (editor === undefined || editor.isBusy || !selection.mayWrite) return;
  editor.isBusy = true;
  const isNew = editor.owner === undefined;
  const { key, db } = editor.owner ?? { key: toBytes(newKey), db: $input('#db').value };
  try {
    if (isNew && (await ask(db, 'EXISTS', key)) === 1) throw new Error('there is such a key already');
    if (editor !== selection.editor) return;
    const result = await write({ key, db });
    if (editor === selection.editor && !isNew && result !== undefined) await choosePage?.(result);
    if (editor !== selection.editor) return;
    await view(key, db, !isNew);
    showOutcome(outcome);
    if (isNew || selection.chosen === undefined) searchKeys();
    $('#element-add').focus();
  } finally {
    editor.isBusy = false;
  }
}

function changeNamed(outcome: string, write: (owner: KeyAddress) => Promise<NameChange>): Promise<void> {
  const choosePage = (change: NameChange) => {
    noteNameChange(change);
    if (change.added !== undefined) $('#elements .scroll').scrollTop = 0;
  };
  return changeElements(outcome, { newKey: $input('#element-key').value, write, choosePage });
}

async function saveItem(): Promise<void> {
  const { form, values } = readItem();
  if (form.save === undefined) return;
  const newKey = selection.editor?.owner === undefined ? String(values.shift()) : '';
  await changeElements('Saved.', {
    newKey,
    write: (owner) => form.save?.(owner, values),
    choosePage: (sought) => sought === undefined || aimAt(sought),
  });
}

async function removeItem(): Promise<void> {
  const { form } = readItem();
  await changeElements('Removed.', { newKey: '', write: (owner) => form.remove?.(owner) });
}

/** Escape closes the form, and Ctrl+Enter submits it. */
function wireForm(selector: string, cancel: string, submit: () => Promise<void>): void {
  const form = find(selector, HTMLFormElement);
  onSubmit(form, () => submit().catch(showFailure));
  form.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') $(cancel).click();
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) form.requestSubmit();
  });
  $(cancel).addEventListener('click', () => {
    const opener = selection.editor?.opener;
    closeEditor();
    if (opener instanceof HTMLElement) opener.focus();
  });
}

/** Acts on the second click. */
function onConfirmed(selector: string, act: () => Promise<void> | undefined): void {
  const button = $(selector);
  const label = button.textContent;
  button.addEventListener('click', () => {
    if (button.textContent === label) button.textContent = `Really ${label.toLowerCase()}`;
    else act()?.catch(showFailure);
  });
  button.addEventListener('blur', () => {
    button.textContent = label;
  });
}

/** Without an owner, the element begins a new key. */
function addElement(type: string, owner?: KeyAddress): void {
  const ordered = ORDERED[type];
  if (ordered !== undefined) openItem(owner, ordered.adding);
  else if (isUnordered(type)) openElement(type, owner);
}

wireForm('#edit', '#cancel', submitKey);
wireForm('#element', '#element-cancel', () => changeNamed('Saved.', saveElement));
wireForm('#item', '#item-cancel', saveItem);
onConfirmed('#delete', () => selection.chosen && deleteKey(selection.chosen));
onConfirmed('#element-remove', () => changeNamed('Removed.', removeElement));
onConfirmed('#item-remove', removeItem);

$('#new').addEventListener('click', () => openKey(undefined, $('#new')));
$('#edit-button').addEventListener('click', () => openKey(selection.chosen, $('#edit-button')));
$('#element-add').addEventListener('click', () => {
  if (selection.chosen !== undefined) addElement(selection.chosen.type, selection.chosen);
});
for (const button of document.querySelectorAll('[id^=new-]')) {
  const type = button.id.slice('new-'.length);
  button.addEventListener('click', () => {
    if (type === 'json') return openKey(undefined, button, type);
    showNothing(`A new ${type}.`);
    addElement(type);
  });
}
