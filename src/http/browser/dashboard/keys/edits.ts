/** The buttons that open and submit the editors (they need `http-writes`), and what is shown after a change. */
import { $, $input, find, onSubmit } from '../../dom.js';
import { nameOf, toBytes } from '../bytes.js';
import { type ChangedKey, Conflict, change } from './change.js';
import { type NameChange, openElement, removeElement, saveElement } from './element-form.js';
import { openItem, readItem } from './item-form.js';
import { checksOfValue, openKey, saveKey } from './key-form.js';
import { aimAt, ORDERED } from './ordered.js';
import { searchKeys } from './search.js';
import {
  closeEditor,
  type KeyAddress,
  type KeyFacts,
  selection,
  showFailure,
  showNothing,
  showOutcome,
} from './selection.js';
import { isUnordered, noteNameChange } from './unordered.js';
import { kindOf, view } from './view.js';

async function submitKey(): Promise<void> {
  const { editor } = selection;
  if (editor === undefined || editor.isBusy) return;
  editor.isBusy = true;
  try {
    const { key, db } = await saveKey();
    if (editor !== selection.editor) return;
    await view(key, db);
    showOutcome('Saved.');
    if (editor.owner === undefined) searchKeys();
    else $('#edit-button').focus();
  } finally {
    editor.isBusy = false;
  }
}

/** Of a collection, the page knows only the type and the number of elements. */
async function deleteKey(facts: KeyFacts): Promise<void> {
  const { key, db, type, count = 0 } = facts;
  const kind = kindOf(type);
  closeEditor();
  try {
    await change(facts, kind === undefined ? checksOfValue(facts) : [{ read: [kind.count], is: count }], [['DEL']]);
    showNothing(`${nameOf(key)} is deleted`);
  } catch (error) {
    if (!(error instanceof Conflict)) throw error;
    await view(key, db);
    if (selection.chosen !== undefined) showOutcome('The key has changed meanwhile, so it was not deleted.');
  }
  searchKeys();
}

/** A change to a key's elements. */
interface Change<Result> {
  /** The text in the input for a new key's name. */
  readonly newKey: string;
  readonly write: (owner: ChangedKey) => Promise<Result> | undefined;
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
    const result = await write({ key, db, type: isNew ? undefined : selection.chosen?.type });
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

function changeNamed(outcome: string, write: (owner: ChangedKey) => Promise<NameChange>): Promise<void> {
  const choosePage = (names: NameChange) => {
    noteNameChange(names);
    if (names.added !== undefined) $('#elements .scroll').scrollTop = 0;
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
  form.addEventListener('input', ({ target }) => {
    const isNotation = target instanceof HTMLInputElement && target.type === 'checkbox';
    if (selection.editor !== undefined && !isNotation) selection.editor.isDirty = true;
  });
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

/** Acts on a second click. That of a double click, or a key that is held down, cannot be an answer to the question. */
function onConfirmed(selector: string, act: () => Promise<void> | undefined): void {
  const button = $(selector);
  const label = button.textContent;
  button.addEventListener('click', ({ detail: clicks }) => {
    if (button.textContent === label) button.textContent = `Really ${label.toLowerCase()}`;
    else if (clicks < 2) act()?.catch(showFailure);
  });
  button.addEventListener('keydown', (event) => {
    if (event.repeat && event.key === 'Enter') event.preventDefault();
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

/** The buttons that close the open form, to show a key or another form. */
const LEAVING = 'button.key, button[id^=new], #ordered-refresh, #group-actions button';
addEventListener(
  'click',
  (event) => {
    const isLeaving = event.target instanceof Element && event.target.closest(LEAVING) !== null;
    if (isLeaving && selection.editor?.isDirty && !confirm('Discard your edit?')) event.stopPropagation();
  },
  { capture: true },
);
addEventListener('beforeunload', (event) => {
  if (selection.editor?.isDirty) event.preventDefault();
});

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
