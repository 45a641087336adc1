/** The state that the key browser's views and editors share: the selected key, and the open editor. */
import { $, messageOf, setHidden } from '../../dom.js';
import type { Database } from '../requests.js';

/** No more of a value is fetched. */
export const SHOWN_BYTES = 65_536;
export const PAGE_ROWS = 50;
/** A scan pauses after this time, and asks for at most this many names at once. */
export const SCAN_PATIENCE_MS = 2000;
export const SCAN_COUNT_MOST = 4096;

export interface KeyAddress {
  readonly key: Uint8Array;
  readonly db: Database;
}

export interface StringValue {
  /** Its first SHOWN_BYTES. */
  readonly bytes: Uint8Array;
  readonly length: number;
  readonly isCut: boolean;
  readonly setBits: number;
  /** The estimate, if the value is a HyperLogLog. */
  readonly distinct: number | undefined;
}

export interface StoredDocument {
  /** Indented, or if it is cut a description. */
  readonly text: string;
  /** The reply of JSON.GET, unless it is cut. */
  readonly stored?: Uint8Array;
  readonly length: number;
  readonly isCut: boolean;
}

export interface KeyFacts extends KeyAddress {
  readonly type: string;
  readonly encoding: string;
  /** In milliseconds; negative without one. */
  readonly ttl: number;
  /** In Unix milliseconds; negative without one. */
  readonly expiresAt: number;
  readonly memory: number | null;
  /** The number of elements, unless it is a string. */
  readonly count?: number;
  readonly string?: StringValue;
  readonly json?: StoredDocument;
}

/** An open form. At most one is open. */
export interface Editor {
  /** The key that it changes; undefined if it creates one. */
  readonly owner: KeyAddress | undefined;
  /** What gets the focus back when the form is closed. */
  readonly opener: Element | null;
  /** It is waiting for the server. */
  isBusy?: boolean;
  /** The user has typed into it. */
  isDirty?: boolean;
}

interface Selection {
  chosen: KeyFacts | undefined;
  editor: Editor | undefined;
  /** The option `http-writes`. */
  mayWrite: boolean;
  /** These count the requests for a key and for a page of its elements. Only the latest one's answer is shown. */
  viewRequests: number;
  pageRequests: number;
}

export const selection: Selection = {
  chosen: undefined,
  editor: undefined,
  mayWrite: false,
  viewRequests: 0,
  pageRequests: 0,
};

function showActions(): void {
  $('#actions').hidden = !selection.mayWrite || selection.chosen === undefined || selection.editor !== undefined;
}

export function setMayWrite(may: boolean): void {
  selection.mayWrite = may;
  $('#writes').textContent = may
    ? 'May write (http-writes).'
    : 'Reading commands only; option http-writes lets it write, unless http-api is read-only.';
  for (const control of document.querySelectorAll<HTMLElement>('[id^=new], #group-actions')) control.hidden = !may;
  showActions();
}

export function choose(facts: KeyFacts): void {
  selection.chosen = facts;
  showActions();
}

export function showNothing(why: string): void {
  selection.viewRequests++;
  selection.chosen = undefined;
  $('#facts').textContent = why;
  setHidden(true, '#value', '#views', '#elements', '#ordered', '#groups', '#actions');
}

export function showEditor(form: string, editor: Editor): void {
  closeEditor();
  selection.editor = editor;
  showActions();
  $(form).hidden = false;
}

export function closeEditor(): void {
  selection.editor = undefined;
  setHidden(true, '#edit', '#element', '#item');
  showActions();
  showOutcome('');
  $('#delete').textContent = 'Delete';
}

export function showOutcome(text: string): void {
  $('#outcome').textContent = text;
}

export const showFailure = (error: unknown): void => showOutcome(messageOf(error));
