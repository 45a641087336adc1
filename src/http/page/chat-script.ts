/** The chat page's script. User content is always inserted as text, never as HTML. */
export const CHAT_SCRIPT = String.raw`
const $ = (id) => document.getElementById(id);
const make = (name, text, className) => {
  const element = document.createElement(name);
  element.textContent = text;
  if (className) element.className = className;
  return element;
};
const RETRY_MOST_MS = 10000;
const SHOWN_MOST = 500;
const ROOMS_MOST = 50;
const ROOMS_EVERY_MS = 5000;
/** A web address, or a room as #name. */
const LINK = /(\bhttps?:\/\/[^\s<>"]+|(?<!\S)#[a-z][a-z0-9-]{0,31}(?![\w-]))/;
/** A phone's keyboard has no Shift+Enter, so there Enter begins a line. */
const ENTER_SENDS = !matchMedia('(pointer: coarse)').matches;

let socket;
let me = { room: '', name: '' };
let isInside = false;
let wantsIn = false;
let retryMs = 500;
let shown = new Map();
let said = '';
let unread = 0;
let isConnecting = false;
let listed = '';

const status = (text) => { $('status').textContent = text; };
const trouble = (text) => { $('trouble').textContent = text; };

function colorOf(name) {
  let sum = 0;
  for (const letter of name) sum = (sum * 31 + letter.codePointAt(0)) % 997;
  return 'name' + (sum % 6);
}

function timeOf(at) {
  const date = new Date(at);
  const element = make('time', date.toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' }));
  if (date.toDateString() !== new Date().toDateString()) element.textContent = date.toLocaleDateString() + ' ' + element.textContent;
  element.dateTime = date.toISOString();
  element.title = date.toLocaleString();
  return element;
}

function showTitle() {
  document.title = (unread > 0 ? '(' + unread + ') ' : '') + (isInside ? me.room + ' - ' : '') + 'ringshard chat';
}

const isWatching = () => !document.hidden && document.hasFocus();

function withLinks(text) {
  const paragraph = make('p', '');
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

/** Makes the box as high as its text. */
function fitText() {
  const follows = isAtEnd();
  $('text').style.height = 'auto';
  if ($('text').value !== '') $('text').style.height = $('text').scrollHeight + 2 + 'px';
  if (follows) toEnd();
}

const isAtEnd = () => $('log').scrollHeight - $('log').scrollTop - $('log').clientHeight < 60;

function place(element, before, isMine) {
  const follows = isMine || isAtEnd();
  $('log').insertBefore(element, before);
  while ($('log').children.length > SHOWN_MOST) $('log').firstChild.remove();
  if (follows) toEnd();
  else $('newer').hidden = false;
}

function toEnd() {
  $('log').scrollTop = $('log').scrollHeight;
  $('newer').hidden = true;
}

/** Messages may arrive twice (history and live) and out of order. Numbering may restart with the server. */
function show(message) {
  const id = message.n + ' ' + message.at;
  if (shown.has(id)) return;
  const isMine = message.name === me.name;
  const element = make('li', '', isMine ? 'message own' : 'message');
  element.append(make('b', message.name, colorOf(message.name)), timeOf(message.at), withLinks(message.text));
  const isLater = (a, b) => a.at > b.at || (a.at === b.at && a.n > b.n);
  let next = null;
  for (const other of shown.values()) {
    if (other.element.isConnected && isLater(other, message) && (next === null || isLater(next, other))) next = other;
  }
  if (shown.size === 0) [...$('log').children].find((line) => line.textContent === SILENCE)?.remove();
  shown.set(id, { n: message.n, at: message.at, element });
  place(element, next && next.element, isMine);
  if (!isMine && !isWatching()) unread++;
  showTitle();
}

const notice = (text) => place(make('li', text, 'notice'), null, false);
const SILENCE = 'Nobody has said anything yet.';

function showPeople(people) {
  $('people').replaceChildren(...people.map((name) => make('li', name, colorOf(name))));
  $('count').textContent = people.length;
}

function showRooms(inUse) {
  const own = isInside ? [me.room] : [];
  const rooms = [...new Set(['lobby', ...[...own, ...inUse.slice(0, ROOMS_MOST)].sort()])];
  // Replacing the elements would take the keyboard's focus from them.
  if (listed === own + ' ' + rooms) return;
  listed = own + ' ' + rooms;
  $('rooms').replaceChildren(...rooms.map((room) => {
    const link = Object.assign(make('a', room), { href: '#' + room });
    if (room === own[0]) link.setAttribute('aria-current', 'true');
    const item = make('li', '');
    item.append(link);
    return item;
  }));
  $('choices').replaceChildren(...rooms.map((room) => Object.assign(make('button', room, 'quiet'), {
    type: 'button',
    onclick: () => {
      $('room').value = room;
      $($('name').value === '' ? 'name' : 'enter').focus();
    },
  })));
}

const ON = {
  entered({ room, name, people, messages, rooms }) {
    const isNew = !isInside || room !== me.room;
    if (isNew) {
      shown = new Map();
      $('log').replaceChildren();
    }
    me = { room, name };
    isInside = true;
    retryMs = 500;
    localStorage.setItem('chat-name', name);
    // From the door, a new entry of the history lets the browser's Back return there.
    history[location.hash === '' ? 'pushState' : 'replaceState'](null, '', '#' + room);
    $('title').textContent = room;
    $('door').hidden = true;
    $('leave').hidden = false;
    trouble('');
    status('You are ' + name + '.');
    showPeople(people);
    showRooms(rooms);
    messages.forEach(show);
    if (isNew) unread = 0;
    showTitle();
    if (isNew) notice(messages.length === 0 ? SILENCE : 'You are here now.');
    toEnd();
    $('text').disabled = $('send').disabled = false;
    $('text').focus();
  },
  message: (message) => isInside && show(message),
  rooms: ({ rooms }) => showRooms(rooms),
  people({ people, come, gone }) {
    if (!isInside) return;
    showPeople(people);
    for (const name of come) if (name !== me.name) notice(name + ' has come.');
    for (const name of gone) if (name !== me.name) notice(name + ' is gone.');
  },
  error({ detail, status: code }) {
    if (isInside && !$('text').disabled) {
      status(detail[0].toUpperCase() + detail.slice(1) + '.');
      if ($('text').value === '') $('text').value = said;
      fitText();
      if (code === 409) out(detail);
    } else if (isInside) {
      status('Trying again: ' + detail + '.');
      again(enter);
    } else {
      wantsIn = false;
      out(detail);
    }
  },
};

function out(detail) {
  isInside = false;
  wantsIn = false;
  $('door').hidden = false;
  $('leave').hidden = true;
  $('title').textContent = 'ringshard chat';
  unread = 0;
  showTitle();
  status('');
  trouble(detail ? detail[0].toUpperCase() + detail.slice(1) + '.' : '');
  $('enter').disabled = false;
  $('name').focus();
}

let retry;
function again(action) {
  clearTimeout(retry);
  retry = setTimeout(action, retryMs);
  retryMs = Math.min(RETRY_MOST_MS, retryMs * 2);
}

const send = (document) => socket.send(JSON.stringify(document));
const enter = () => send({ type: 'enter', ...me });
const isOpen = () => socket?.readyState === WebSocket.OPEN;
const askRooms = () => isOpen() && !document.hidden && send({ type: 'rooms' });

/** A page cannot set WebSocket headers, so it authenticates with a ticket. */
async function connect() {
  const answer = await fetch('v1/tickets', { method: 'POST' });
  const body = await answer.json();
  if (!answer.ok) throw new Error(body.detail);
  const url = new URL('chat/socket', location.href);
  url.protocol = url.protocol.replace('http', 'ws');
  url.search = '?ticket=' + body.ticket;
  url.hash = '';
  socket = new WebSocket(url);
  socket.onopen = () => {
    isConnecting = false;
    if (wantsIn) enter();
    else askRooms();
  };
  socket.onmessage = ({ data }) => {
    const document = JSON.parse(data);
    ON[document.type]?.(document);
  };
  socket.onclose = () => {
    isConnecting = false;
    if (!wantsIn) return;
    $('text').disabled = $('send').disabled = true;
    status('The connection is lost. Trying again ...');
    again(start);
  };
}

function start() {
  if (isConnecting || isOpen()) return;
  isConnecting = true;
  connect().catch((error) => {
    isConnecting = false;
    if (!isInside) out(error.message);
    else {
      status('No connection. Trying again ...');
      again(start);
    }
  });
}

$('door').onsubmit = (event) => {
  event.preventDefault();
  trouble('');
  me = { room: $('room').value, name: $('name').value };
  $('enter').disabled = true;
  wantsIn = true;
  if (isOpen()) enter();
  else start();
};
$('say').onsubmit = (event) => {
  event.preventDefault();
  said = $('text').value;
  if (said.trim() === '') return;
  send({ type: 'say', text: said });
  $('text').value = '';
  fitText();
  status('You are ' + me.name + '.');
};
$('text').oninput = fitText;
$('text').onkeydown = (event) => {
  if (event.key !== 'Enter' || event.shiftKey || event.isComposing || !ENTER_SENDS) return;
  event.preventDefault();
  $('say').requestSubmit();
};
function leave() {
  clearTimeout(retry);
  if (isOpen()) send({ type: 'leave' });
  out('');
}
$('leave').onclick = leave;
document.onvisibilitychange = onfocus = () => {
  if (isWatching()) unread = 0;
  showTitle();
};
$('newer').onclick = toEnd;
$('log').onscroll = () => { if (isAtEnd()) $('newer').hidden = true; };
onhashchange = () => {
  const room = location.hash.slice(1);
  if (room === '') return leave();
  $('room').value = room;
  if (!isInside || room === me.room) return;
  isInside = false;
  wantsIn = true;
  me = { ...me, room };
  // Otherwise the next connection enters it.
  if (isOpen()) enter();
};
$('name').value = localStorage.getItem('chat-name') || '';
$('room').value = location.hash.slice(1) || 'lobby';
$('enter').disabled = false;
if (ENTER_SENDS && innerWidth > 640) $('text').placeholder = 'Say something (Shift+Enter: new line)';
showRooms([]);
start();
setInterval(askRooms, ROOMS_EVERY_MS);
`;
