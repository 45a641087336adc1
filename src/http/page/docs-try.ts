/** The part of the API page's script that sends a request and shows it as a curl line. It uses docs-script.ts. */
export const TRY_SCRIPT = String.raw`
const SHOWN_MOST = 50000;
const COMMON_HEADERS = /^(connection|date|keep-alive|transfer-encoding|vary|x-content-type-options|content-security-policy)$/;
const HANDSHAKE = ['Connection: Upgrade', 'Upgrade: websocket', 'Sec-WebSocket-Version: 13', 'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA=='];

/** Relative to the page, which a proxy may serve under a prefix. */
const urlOf = (path) => new URL('./' + path.trim().replace(/^\/+/, ''), location);
const quote = (word) => /^[\w%+,./:=@-]+$/.test(word) ? word : "'" + word.replaceAll("'", "'\\''") + "'";

function curlOf({ method, path, headers, body, kind }) {
  const url = urlOf(path).href;
  const words = ['curl'];
  if (method === 'HEAD') words.push('-I');
  else if (method !== 'GET') words.push('-X', method);
  if (kind !== 'plain') words.push('-i', '-N');
  if (/[[\]{}]/.test(url)) words.push('-g');
  words.push(url);
  for (const header of kind === 'socket' ? HANDSHAKE : headers) words.push('-H', header);
  if (body !== undefined && kind !== 'socket') words.push('--data-raw', body);
  return words.map(quote).join(' ');
}

async function sendRequest({ method, path, headers, body, kind }, view, signal) {
  const pairs = headers.map((line) => {
    const colon = line.indexOf(':');
    if (colon < 1) throw new Error('A header needs a name and a colon: ' + line);
    return [line.slice(0, colon).trim(), line.slice(colon + 1).trim()];
  });
  // As bytes, so that the browser adds no Content-Type of its own.
  const bytes = body === undefined ? undefined : new TextEncoder().encode(body);
  const answer = await fetch(urlOf(path), { method, headers: pairs, body: bytes, signal, cache: 'no-store' });
  view.status(answer.status + ' ' + answer.statusText, answer.status < 400);
  view.add([...answer.headers].filter(([name]) => !COMMON_HEADERS.test(name)).map((pair) => pair.join(': ') + '\n').join('') + '\n');
  const reader = answer.body?.pipeThrough(new TextDecoderStream()).getReader();
  for (let length = 0; reader !== undefined; ) {
    const { done, value } = await reader.read();
    if (done) return;
    if (kind === 'plain' && length + value.length > SHOWN_MOST / 2) {
      view.add(value.slice(0, SHOWN_MOST / 2 - length) + '\n(the rest is left out)');
      return reader.cancel();
    }
    length += value.length;
    view.add(value);
  }
}

/** A page cannot set a WebSocket's headers, so it authenticates with a ticket. */
async function openSocket({ path, body }, view, signal) {
  const answer = await fetch('v1/tickets', { method: 'POST', signal });
  const { ticket, detail } = await answer.json();
  if (!answer.ok) throw new Error(detail);
  const url = urlOf(path);
  url.protocol = url.protocol.replace('http', 'ws');
  url.searchParams.set('ticket', ticket);
  const socket = new WebSocket(url);
  signal.onabort = () => socket.close();
  socket.onopen = () => {
    view.status('101 Switching Protocols', true);
    if (body) socket.send(body);
  };
  socket.onmessage = ({ data }) => view.add(data + '\n');
  await new Promise((resolve, reject) => {
    socket.onclose = resolve;
    socket.onerror = () => reject(new Error('The WebSocket has failed.'));
  });
}

function tryForm(method, operation, example) {
  const { responses, tags } = operation;
  const kind = !responses[200] && responses[101] ? 'socket' : responses[200]?.content?.['text/event-stream'] ? 'stream' : 'plain';
  const field = (tag, name, value) => Object.assign(make(tag), { name, value, spellcheck: false, autocapitalize: 'off' });
  const path = field('input', 'path', example.path);
  const headers = field('textarea', 'headers', example.type ? 'Content-Type: ' + example.type : '');
  const body = operation.requestBody || example.body ? field('textarea', 'body', example.body ?? '') : undefined;
  const request = () => ({
    method: method.toUpperCase(), kind, path: path.value, body: body?.value,
    headers: headers.value.split('\n').filter((line) => line.trim() !== ''),
  });
  const [curl, reply, status] = [make('pre.curl'), make('pre.reply'), make('span.status')];
  const send = make('button.send', kind === 'plain' ? 'Send' : 'Listen');
  const stop = Object.assign(make('button', 'Stop'), { type: 'button', hidden: true });
  status.setAttribute('role', 'status');
  reply.setAttribute('role', 'region');
  reply.setAttribute('aria-label', 'Response');
  reply.tabIndex = 0;
  const form = make('form', make('h3', 'With curl'), curl, make('h3', 'Try it'), make('label', 'Path and query', path),
    kind === 'socket' ? '' : make('label', 'Headers, one a line', headers),
    body ? make('label', kind === 'socket' ? 'First message' : 'Body', body) : '', make('p', send, stop, status), reply);

  let running;
  const halt = () => running?.abort();
  stop.onclick = () => { halt(); send.focus(); };
  form.oninput = () => { curl.textContent = curlOf(request()); };
  form.oninput();
  form.onsubmit = async (event) => {
    event.preventDefault();
    if (method !== 'get' && tags.includes('cluster') && !confirm('This changes the running cluster. Send it?')) return;
    halt();
    const own = (running = new AbortController());
    const view = {
      status(text, isGood) {
        status.textContent = text;
        status.className = 'status ' + (isGood === undefined ? 'muted' : isGood ? 'good' : 'bad');
      },
      add(text) {
        reply.textContent = (reply.textContent + text).slice(-SHOWN_MOST);
        if (kind !== 'plain') reply.scrollTop = reply.scrollHeight;
      },
    };
    reply.textContent = '';
    view.status('Waiting');
    stop.hidden = kind === 'plain';
    let failure;
    await (kind === 'socket' ? openSocket : sendRequest)(request(), view, own.signal).catch((error) => { failure = error; });
    if (running !== own) return;
    stop.hidden = true;
    if (own.signal.aborted) view.status('Stopped');
    else if (failure) view.status(failure.message, false);
    else if (kind !== 'plain' && status.matches('.good')) view.status('Closed by the server');
  };
  return form;
}
`;
