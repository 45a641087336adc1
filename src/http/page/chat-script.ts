/** The chat page's script. User content is always inserted as text, never as HTML. */
export const CHAT_SCRIPT = `
const $ = (id) => document.getElementById(id);
const make = (name, text, className) => {
  const element = document.createElement(name);
  element.textContent = text;
  if (className) element.className = className;
  return element;
};
const RETRY_MOST_MS = 10000;
const SHOWN_MOST = 500;

let socket;
let me = { room: '', name: '' };
let isInside = false;
let wantsIn = false;
let retryMs = 500;
let shown = new Map();
let said = '';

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
  element.append(make('b', message.name, colorOf(message.name)), timeOf(message.at), make('p', message.text));
  const isLater = (a, b) => a.at > b.at || (a.at === b.at && a.n > b.n);
  let next = null;
  for (const other of shown.values()) {
    if (other.element.isConnected && isLater(other, message) && (next === null || isLater(next, other))) next = other;
  }
  if (shown.size === 0) [...$('log').children].find((line) => line.textContent === SILENCE)?.remove();
  shown.set(id, { n: message.n, at: message.at, element });
  place(element, next && next.element, isMine);
}

const notice = (text) => place(make('li', text, 'notice'), null, false);
const SILENCE = 'Nobody has said anything yet.';

function showPeople(people) {
  $('people').replaceChildren(...people.map((name) => make('li', name, colorOf(name))));
  $('count').textContent = people.length;
}

function showRooms(rooms) {
  const others = rooms.filter((room) => room !== me.room).slice(0, 20);
  $('others').hidden = others.length === 0;
  $('rooms').replaceChildren(...others.map((room) => {
    const link = make('a', room);
    link.href = '#' + room;
    const item = make('li', '');
    item.append(link);
    return item;
  }));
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
    history.replaceState(null, '', '#' + room);
    document.title = room + ' - ringshard chat';
    $('title').textContent = room;
    $('door').hidden = true;
    $('leave').hidden = false;
    trouble('');
    status('You are ' + name + '.');
    showPeople(people);
    showRooms(rooms);
    messages.forEach(show);
    if (isNew) notice(messages.length === 0 ? SILENCE : 'You are here now.');
    toEnd();
    $('text').disabled = $('send').disabled = false;
    $('text').focus();
  },
  message: show,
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
  socket.onopen = enter;
  socket.onmessage = ({ data }) => {
    const document = JSON.parse(data);
    ON[document.type]?.(document);
  };
  socket.onclose = () => {
    if (!wantsIn) return;
    $('text').disabled = $('send').disabled = true;
    status('The connection is lost. Trying again ...');
    again(start);
  };
}

function start() {
  wantsIn = true;
  connect().catch((error) => {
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
  if (socket && socket.readyState === WebSocket.OPEN) enter();
  else start();
};
$('say').onsubmit = (event) => {
  event.preventDefault();
  said = $('text').value;
  if (said.trim() === '') return;
  send({ type: 'say', text: said });
  $('text').value = '';
  status('You are ' + me.name + '.');
};
$('leave').onclick = () => {
  if (socket.readyState === WebSocket.OPEN) send({ type: 'leave' });
  out('');
};
$('newer').onclick = toEnd;
$('log').onscroll = () => { if (isAtEnd()) $('newer').hidden = true; };
onhashchange = () => {
  const room = location.hash.slice(1);
  $('room').value = room;
  if (!isInside || room === me.room) return;
  isInside = false;
  wantsIn = true;
  me = { ...me, room };
  enter();
};
$('name').value = localStorage.getItem('chat-name') || '';
$('room').value = location.hash.slice(1) || 'lobby';
$('enter').disabled = false;
`;
