/** The form for an element of a list, sorted set or stream, or for a consumer group. It is built from a description. */
import { $, classed, make } from '../../dom.js';
import type { ChangedKey } from './change.js';
import { BytesInput } from './inputs.js';
import { type KeyAddress, selection, showEditor } from './selection.js';

/** What an input holds: bytes, or a line of text. */
export type Value = Uint8Array | string;
/** An array offers its texts as choices. */
export type Input = readonly [label: string, initial: Value | string[]];

export interface ItemForm<Values extends readonly Value[] = readonly Value[]> {
  readonly title: string;
  readonly inputs: readonly Input[];
  /** Further inputs, which are added on request. */
  readonly more?: readonly Input[];
  /** The inputs cannot be changed, although there is something to save. */
  readonly isFixed?: boolean;
  /** The text of the button, if not "Save". */
  readonly verb?: string;
  /** Gets the inputs' values. It may resolve to what the key's pages should be searched for afterwards. */
  save?(owner: ChangedKey, values: Values): Promise<Value | undefined>;
  remove?(owner: ChangedKey): Promise<unknown>;
}

let form: ItemForm = { title: '', inputs: [] };
/** A function for each input, which returns its value. */
let readers: (() => Value)[] = [];

const isReadOnly = (): boolean => !selection.mayWrite || form.save === undefined;

/** Without an owner, the first input is the name of a new key. */
export function openItem<Values extends readonly Value[]>(owner: KeyAddress | undefined, item: ItemForm<Values>): void {
  form = item;
  readers = [];
  showEditor('#item', { owner, opener: document.activeElement });
  $('#item-title').textContent = form.title;
  $('#item-inputs').replaceChildren();
  const inputs: readonly Input[] = owner === undefined ? [['Key', ''], ...form.inputs] : form.inputs;
  const [first = $('#item-cancel')] = inputs.map(addInput);
  $('#item-save').hidden = isReadOnly();
  $('#item-save').textContent = form.verb ?? 'Save';
  $('#item-more').hidden = form.more === undefined;
  $('#item-remove').hidden = !selection.mayWrite || form.remove === undefined;
  $('#item-remove').textContent = 'Remove';
  first.focus();
}

/** The open form, and its inputs' values. Throws if one of them is malformed. */
export function readItem(): { form: ItemForm; values: Value[] } {
  return { form, values: readers.map((read) => read()) };
}

function addInput([label, initial]: Input): HTMLElement {
  const id = `item-${readers.length}`;
  const readOnly = isReadOnly() || form.isFixed === true;
  const add = <E extends HTMLElement>(input: E): E => {
    Object.assign(input, { id, readOnly, spellcheck: false, autocapitalize: 'off', autocomplete: 'off' });
    $('#item-inputs').append(make('label', label, input));
    return input;
  };
  if (!(initial instanceof Uint8Array)) {
    const input = Array.isArray(initial)
      ? make('select', ...initial.map((choice) => make('option', choice)))
      : Object.assign(make('input'), { value: initial });
    readers.push(() => input.value);
    return add(input);
  }
  const input = new BytesInput(add(make('textarea')), make('input'));
  const ariaLabel = `${label} as hexadecimal bytes`;
  Object.assign(input.hexBox, { id: `${id}-hex`, type: 'checkbox', disabled: readOnly, ariaLabel });
  $('#item-inputs').append(classed('line', make('label', input.hexBox, 'hex')));
  input.fill(initial);
  input.area.rows = Math.min(8, 1 + Math.floor(initial.length / 50));
  readers.push(() => input.read());
  return input.area;
}

$('#item-more').addEventListener('click', () => form.more?.map(addInput)[0]?.focus());
