/** The chat's list of messages and notices. It follows the newest one unless the user has scrolled up. */
import type { ChatMessage } from '../../chat/room/events.js';
import { $, classed, make } from '../dom.js';

const SHOWN_MOST = 500;
/** A web address, or a room as #name. */
const LINK = /(\bhttps?:\/\/[^\s<>"]+|(?<!\S)#[a-z][a-z0-9-]{0,31}(?![\w-]))/;
export const SILENCE = 'Nobody has said anything yet.';

type Position = Pick<ChatMessage, 'n' | 'at'>;

const log = $('#log');
const newer = $('#newer');
const shown = new Map<string, Position & { readonly element: HTMLElement }>();

/** The class that gives a name its colour. */
export function colorOf(name: string): string {
  let sum = 0;
  for (const letter of name) sum = (sum * 31 + (letter.codePointAt(0) ?? 0)) % 997;
  return `name${sum % 6}`;
}

function timeOf(at: number): HTMLElement {
  const date = new Date(at);
  const time = date.toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' });
  const isToday = date.toDateString() === new Date().toDateString();
  const element = make('time', isToday ? time : `${date.toLocaleDateString()} ${time}`);
  element.dateTime = date.toISOString();
  element.title = date.toLocaleString();
  return element;
}

function withLinks(text: string): HTMLElement {
  const paragraph = make('p');
  for (const [i, part] of text.split(LINK).entries()) {
    // Punctuation at the end belongs to the sentence, and so does a bracket that the address did not open.
    const address = part.replace(part.includes('(') ? /[.,;:!?']+$/ : /[.,;:!?')\]]+$/, '');
    if (i % 2 === 0 || !URL.canParse(address, location.href)) {
      paragraph.append(part);
      continue;
    }
    const link = Object.assign(make('a', address), { href: address });
    if (address[0] !== '#') Object.assign(link, { target: '_blank', rel: 'noopener noreferrer' });
    paragraph.append(link, part.slice(address.length));
  }
  return paragraph;
}

export const isAtEnd = (): boolean => log.scrollHeight - log.scrollTop - log.clientHeight < 60;

export function toEnd(): void {
  log.scrollTop = log.scrollHeight;
  newer.hidden = true;
}

function place(element: HTMLElement, before: HTMLElement | null, isMine: boolean): void {
  const follows = isMine || isAtEnd();
  log.insertBefore(element, before);
  while (log.children.length > SHOWN_MOST) log.firstChild?.remove();
  if (follows) toEnd();
  else newer.hidden = false;
}

const isLater = (a: Position, b: Position): boolean => a.at > b.at || (a.at === b.at && a.n > b.n);

/**
 * Returns whether the message is new. Messages may arrive twice (history and live) and out of order, and their
 * numbering may restart with the server.
 */
export function addMessage(message: ChatMessage, isMine: boolean): boolean {
  const { n, at, name, text } = message;
  const id = `${n} ${at}`;
  if (shown.has(id)) return false;
  const author = classed(colorOf(name), make('b', name));
  const element = classed(isMine ? 'message own' : 'message', make('li', author, timeOf(at), withLinks(text)));
  let next: ReturnType<typeof shown.get>;
  for (const other of shown.values()) {
    if (other.element.isConnected && isLater(other, message) && (!next || isLater(next, other))) next = other;
  }
  if (shown.size === 0) [...log.children].find((line) => line.textContent === SILENCE)?.remove();
  shown.set(id, { n, at, element });
  place(element, next?.element ?? null, isMine);
  return true;
}

export function addNotice(text: string): void {
  place(classed('notice', make('li', text)), null, false);
}

export function clearLog(): void {
  shown.clear();
  log.replaceChildren();
}

newer.onclick = toEnd;
log.onscroll = () => {
  if (isAtEnd()) newer.hidden = true;
};
