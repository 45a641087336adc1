/** The chat page: the door, the connection, and the lists of people and rooms. */
import type { ChatMessage } from '../../chat/room/events.js';
import { MAX_NAME_LENGTH, MAX_ROOM_LENGTH, MAX_TEXT_LENGTH } from '../../chat/room/index.js';
import type { Moves } from '../../chat/room/people.js';
import { $, $button, $input, classed, find, make, messageOf, onSubmit } from '../dom.js';
import { openSocket } from '../socket.js';
import { addMessage, addNotice, clearLog, colorOf, isAtEnd, SILENCE, toEnd } from './log.js';
import { addUnsent, markUnsent, removeUnsent } from './outbox.js';

interface Entered {
  readonly type: 'entered';
  readonly room: string;
  readonly name: string;
  readonly people: readonly string[];
  readonly messages: readonly ChatMessage[];
  readonly rooms: readonly string[];
}

/** What http/chat sends. */
type Received =
  | Entered
  | ChatMessage
  | { readonly type: 'rooms'; readonly rooms: readonly string[] }
  | ({ readonly type: 'people'; readonly people: readonly string[] } & Moves)
  | { readonly type: 'error'; readonly status: number; readonly detail: string; readonly id?: number }
  | { readonly type: 'said'; readonly id: number };

const RETRY_FIRST_MS = 500;
const RETRY_MOST_MS = 10_000;
const ROOMS_MOST = 50;
const ROOMS_EVERY_MS = 5000;
/** A phone's keyboard has no Shift+Enter, so there Enter begins a line. */
const ENTER_SENDS = !matchMedia('(pointer: coarse)').matches;

const nameInput = $input('#name');
const roomInput = $input('#room');
const textInput = find('#text', HTMLTextAreaElement);
const enterButton = $button('#enter');
const sayForm = find('#say', HTMLFormElement);

let socket: WebSocket | undefined;
let me = { room: '', name: '' };
let isInside = false;
let wantsIn = false;
let isConnecting = false;
let retry: number | undefined;
let retryMs = RETRY_FIRST_MS;
let unread = 0;
let listedRooms = '';

const isWatching = (): boolean => !document.hidden && document.hasFocus();
const isOpen = (): boolean => socket?.readyState === WebSocket.OPEN;
const sentence = (text: string): string => text && `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
const send = (request: object): void => socket?.send(JSON.stringify(request));
const enter = (): void => send({ type: 'enter', ...me });

function showStatus(text: string): void {
  $('#status').textContent = text;
}

function showTitle(): void {
  document.title = `${unread > 0 ? `(${unread}) ` : ''}${isInside ? `${me.room} - ` : ''}ringshard chat`;
}

function setMaySay(may: boolean): void {
  textInput.disabled = !may;
  $button('#send').disabled = !may;
}

/** Makes the box as high as its text. */
function fitText(): void {
  const follows = isAtEnd();
  textInput.style.height = 'auto';
  if (textInput.value !== '') textInput.style.height = `${textInput.scrollHeight + 2}px`;
  if (follows) toEnd();
}

function showMessage(message: ChatMessage): void {
  const isMine = message.name === me.name;
  if (addMessage(message, isMine) && !isMine && !isWatching()) unread++;
  showTitle();
}

function showPeople(people: readonly string[]): void {
  $('#people').replaceChildren(...people.map((name) => classed(colorOf(name), make('li', name))));
  $('#count').textContent = String(people.length);
}

function showRooms(inUse: readonly string[]): void {
  const own = isInside ? [me.room] : [];
  const rooms = [...new Set(['lobby', ...[...own, ...inUse.slice(0, ROOMS_MOST)].sort()])];
  // Replacing the elements would take the keyboard's focus from them.
  if (listedRooms === `${own} ${rooms}`) return;
  listedRooms = `${own} ${rooms}`;
  $('#rooms').replaceChildren(...rooms.map((room) => roomLink(room, room === own[0])));
  $('#choices').replaceChildren(...rooms.map(roomButton));
}

function roomLink(room: string, isCurrent: boolean): HTMLElement {
  const link = Object.assign(make('a', room), { href: `#${room}` });
  if (isCurrent) link.setAttribute('aria-current', 'true');
  return make('li', link);
}

function roomButton(room: string): HTMLElement {
  const button = classed('quiet', make('button', room));
  button.type = 'button';
  button.onclick = () => {
    roomInput.value = room;
    (nameInput.value === '' ? nameInput : enterButton).focus();
  };
  return button;
}

function showRoom({ room, name, people, messages, rooms }: Entered): void {
  const isNew = !isInside || room !== me.room;
  if (isNew) clearLog();
  me = { room, name };
  isInside = true;
  retryMs = RETRY_FIRST_MS;
  localStorage.setItem('chat-name', name);
  // From the door, a new entry of the history lets the browser's Back return there.
  history[location.hash === '' ? 'pushState' : 'replaceState'](null, '', `#${room}`);
  $('#title').textContent = room;
  $('#door').hidden = true;
  $('#leave').hidden = false;
  $('#trouble').textContent = '';
  showStatus(`You are ${name}.`);
  showPeople(people);
  showRooms(rooms);
  messages.forEach(showMessage);
  if (isNew) unread = 0;
  showTitle();
  if (isNew) addNotice(messages.length === 0 ? SILENCE : 'You are here now.');
  toEnd();
  setMaySay(true);
  textInput.focus();
}

function showDoor(trouble: string): void {
  isInside = false;
  wantsIn = false;
  $('#door').hidden = false;
  $('#leave').hidden = true;
  $('#title').textContent = 'ringshard chat';
  unread = 0;
  showTitle();
  showStatus('');
  $('#trouble').textContent = sentence(trouble);
  enterButton.disabled = false;
  nameInput.focus();
}

function showMoves({ come, gone }: Moves): void {
  for (const name of come) if (name !== me.name) addNotice(`${name} has come.`);
  for (const name of gone) if (name !== me.name) addNotice(`${name} is gone.`);
}

function showError(status: number, detail: string, id: number | undefined): void {
  // With 504, the message may have been stored.
  if (id !== undefined) markUnsent(id, `${status === 504 ? 'Not confirmed' : 'Not sent'}: ${detail}.`);
  else if (!isInside) showDoor(detail);
  else if (textInput.disabled) {
    showStatus(`Trying again: ${detail}.`);
    tryLater(enter);
  } else {
    showStatus(sentence(detail));
    if (status === 409) showDoor(detail);
  }
}

function receive(received: Received): void {
  if (received.type === 'entered') showRoom(received);
  else if (received.type === 'rooms') showRooms(received.rooms);
  else if (received.type === 'error') showError(received.status, received.detail, received.id);
  else if (received.type === 'said') removeUnsent(received.id);
  else if (received.type === 'message' && isInside) showMessage(received);
  else if (received.type === 'people' && isInside) {
    showPeople(received.people);
    showMoves(received);
  }
}

function tryLater(action: () => void): void {
  clearTimeout(retry);
  retry = window.setTimeout(action, retryMs);
  retryMs = Math.min(RETRY_MOST_MS, retryMs * 2);
}

function askRooms(): void {
  if (isOpen() && !document.hidden) send({ type: 'rooms' });
}

async function connect(): Promise<void> {
  if (isConnecting || isOpen()) return;
  isConnecting = true;
  try {
    socket = await openSocket(new URL('chat/socket', location.href));
  } catch (error) {
    isConnecting = false;
    if (!isInside) return showDoor(messageOf(error));
    showStatus('No connection. Trying again ...');
    return tryLater(connect);
  }
  socket.onopen = () => {
    isConnecting = false;
    if (wantsIn) enter();
    else askRooms();
  };
  socket.onmessage = ({ data }) => receive(JSON.parse(data));
  socket.onclose = () => {
    isConnecting = false;
    if (!wantsIn) return;
    setMaySay(false);
    showStatus('The connection is lost. Trying again ...');
    tryLater(connect);
  };
}

function leave(): void {
  clearTimeout(retry);
  if (isOpen()) send({ type: 'leave' });
  showDoor('');
}

function noteAttention(): void {
  if (isWatching()) unread = 0;
  showTitle();
}

onSubmit($('#door'), () => {
  $('#trouble').textContent = '';
  me = { room: roomInput.value, name: nameInput.value };
  enterButton.disabled = true;
  wantsIn = true;
  if (isOpen()) enter();
  else connect();
});
onSubmit(sayForm, () => {
  const text = textInput.value;
  if (text.trim() === '') return;
  send({ type: 'say', text, id: addUnsent(text) });
  textInput.value = '';
  fitText();
  showStatus(`You are ${me.name}.`);
});
textInput.oninput = fitText;
textInput.onkeydown = (event) => {
  if (event.key !== 'Enter' || event.shiftKey || event.isComposing || !ENTER_SENDS) return;
  event.preventDefault();
  sayForm.requestSubmit();
};
$('#leave').onclick = leave;
document.addEventListener('visibilitychange', noteAttention);
addEventListener('focus', noteAttention);
addEventListener('hashchange', () => {
  const room = location.hash.slice(1);
  if (room === '') return leave();
  roomInput.value = room;
  if (!isInside || room === me.room) return;
  isInside = false;
  wantsIn = true;
  me = { ...me, room };
  // Otherwise the next connection enters it.
  if (isOpen()) enter();
});

nameInput.maxLength = MAX_NAME_LENGTH;
roomInput.maxLength = MAX_ROOM_LENGTH;
textInput.maxLength = MAX_TEXT_LENGTH;
nameInput.value = localStorage.getItem('chat-name') ?? '';
roomInput.value = location.hash.slice(1) || 'lobby';
enterButton.disabled = false;
if (ENTER_SENDS && innerWidth > 640) textInput.placeholder = 'Say something (Shift+Enter: new line)';
showRooms([]);
connect();
setInterval(askRooms, ROOMS_EVERY_MS);
