/** The messages that the server has not confirmed. Each stays in sight until it has, or the user removes it. */
import { $, classed, make } from '../dom.js';

/** A link can be dead for long before its socket closes. */
const PATIENCE_MS = 5000;
const UNKNOWN = 'Not confirmed: the server does not answer.';

interface Unsent {
  readonly element: HTMLElement;
  readonly state: HTMLElement;
  readonly dismiss: HTMLElement;
}

const unsent = new Map<number, Unsent>();
let lastId = 0;

/** Returns the id that the server's answer will have. */
export function addUnsent(text: string): number {
  const id = ++lastId;
  const state = make('span', 'Sending ...');
  const dismiss = Object.assign(classed('quiet', make('button', 'Dismiss')), { type: 'button', hidden: true });
  dismiss.onclick = () => removeUnsent(id);
  const element = make('li', make('p', text), state, dismiss);
  unsent.set(id, { element, state, dismiss });
  $('#unsent').append(element);
  setTimeout(() => dismiss.hidden && markUnsent(id, UNKNOWN), PATIENCE_MS);
  return id;
}

export function markUnsent(id: number, why: string): void {
  const message = unsent.get(id);
  if (message === undefined) return;
  message.state.textContent = why;
  message.element.className = 'failed';
  message.dismiss.hidden = false;
  message.element.scrollIntoView({ block: 'nearest' });
}

export function removeUnsent(id: number): void {
  unsent.get(id)?.element.remove();
  unsent.delete(id);
}
