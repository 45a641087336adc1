/** The form under each operation, which sends a request and shows it as a curl line. */
import { classed, make, messageOf, onSubmit } from '../dom.js';
import { openSocket } from '../socket.js';
import { urlOf } from './address.js';
import type { Example } from './examples.js';
import type { Operation } from './reference.js';

/** In characters. */
const SHOWN_MOST = 50_000;
const COMMON_HEADERS =
  /^(connection|date|keep-alive|transfer-encoding|vary|x-content-type-options|content-security-policy)$/;
const HANDSHAKE = [
  'Connection: Upgrade',
  'Upgrade: websocket',
  'Sec-WebSocket-Version: 13',
  'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==',
];

type Kind = 'plain' | 'stream' | 'socket';

interface Trial {
  readonly method: string;
  readonly kind: Kind;
  readonly path: string;
  readonly headers: readonly string[];
  readonly body: string | undefined;
}

/** Shows the status and the text of a response. */
class ResponseView {
  readonly status = classed('status', make('span'));
  readonly text = classed('reply', make('pre'));
  readonly #followsEnd: boolean;

  constructor(followsEnd: boolean) {
    this.#followsEnd = followsEnd;
    this.status.setAttribute('role', 'status');
    this.text.setAttribute('role', 'region');
    this.text.setAttribute('aria-label', 'Response');
    this.text.tabIndex = 0;
  }

  setStatus(text: string, mood: 'muted' | 'good' | 'bad' = 'muted'): void {
    this.status.textContent = text;
    this.status.className = `status ${mood}`;
  }

  add(text: string): void {
    this.text.textContent = (this.text.textContent + text).slice(-SHOWN_MOST);
    if (this.#followsEnd) this.text.scrollTop = this.text.scrollHeight;
  }
}

const quote = (word: string): string => (/^[\w%+,./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

function curlOf({ method, path, headers, body, kind }: Trial): string {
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

function headerOf(line: string): [name: string, value: string] {
  const colon = line.indexOf(':');
  if (colon < 1) throw new Error(`A header needs a name and a colon: ${line}`);
  return [line.slice(0, colon).trim(), line.slice(colon + 1).trim()];
}

async function sendRequest(trial: Trial, view: ResponseView, signal: AbortSignal): Promise<void> {
  const { method, path, kind } = trial;
  const headers = trial.headers.map(headerOf);
  // As bytes, so that the browser adds no Content-Type of its own.
  const body = trial.body === undefined ? null : new TextEncoder().encode(trial.body);
  const answer = await fetch(urlOf(path), { method, headers, body, signal, cache: 'no-store' });
  view.setStatus(`${answer.status} ${answer.statusText}`, answer.status < 400 ? 'good' : 'bad');
  const shown = [...answer.headers].filter(([name]) => !COMMON_HEADERS.test(name));
  view.add(`${shown.map(([name, value]) => `${name}: ${value}\n`).join('')}\n`);
  const reader = answer.body?.pipeThrough(new TextDecoderStream()).getReader();
  for (let length = 0; reader !== undefined;) {
    const { done, value } = await reader.read();
    if (done) return;
    if (kind === 'plain' && length + value.length > SHOWN_MOST / 2) {
      view.add(`${value.slice(0, SHOWN_MOST / 2 - length)}\n(the rest is left out)`);
      return reader.cancel();
    }
    length += value.length;
    view.add(value);
  }
}

/** Resolves when the socket has closed. */
async function listen({ path, body }: Trial, view: ResponseView, signal: AbortSignal): Promise<void> {
  const socket = await openSocket(urlOf(path), signal);
  signal.onabort = () => socket.close();
  socket.onopen = () => {
    view.setStatus('101 Switching Protocols', 'good');
    if (body) socket.send(body);
  };
  socket.onmessage = ({ data }) => view.add(`${data}\n`);
  await new Promise((resolve, reject) => {
    socket.onclose = resolve;
    socket.onerror = () => reject(new Error('The WebSocket has failed.'));
  });
}

function kindOf({ responses }: Operation): Kind {
  if (!responses[200] && responses[101]) return 'socket';
  return responses[200]?.content?.['text/event-stream'] ? 'stream' : 'plain';
}

function field(tag: 'input' | 'textarea', name: string, value: string): HTMLInputElement | HTMLTextAreaElement {
  return Object.assign(make(tag), { name, value, spellcheck: false, autocapitalize: 'off' });
}

export function tryForm(method: string, operation: Operation, example: Example): HTMLFormElement {
  const kind = kindOf(operation);
  const path = field('input', 'path', example.path);
  const headers = field('textarea', 'headers', example.type ? `Content-Type: ${example.type}` : '');
  const body = operation.requestBody || example.body ? field('textarea', 'body', example.body ?? '') : undefined;
  const trial = (): Trial => ({
    method: method.toUpperCase(),
    kind,
    path: path.value,
    body: body?.value,
    headers: headers.value.split('\n').filter((line) => line.trim() !== ''),
  });
  const curl = classed('curl', make('pre', curlOf(trial())));
  const view = new ResponseView(kind !== 'plain');
  const send = classed('send', make('button', kind === 'plain' ? 'Send' : 'Listen'));
  const stop = Object.assign(make('button', 'Stop'), { type: 'button', hidden: true });
  const form = make(
    'form',
    make('h3', 'With curl'),
    curl,
    make('h3', 'Try it'),
    make('label', 'Path and query', path),
    kind === 'socket' ? '' : make('label', 'Headers, one a line', headers),
    body ? make('label', kind === 'socket' ? 'First message' : 'Body', body) : '',
    make('p', send, stop, view.status),
    view.text,
  );

  let running: AbortController | undefined;
  async function run(): Promise<void> {
    running?.abort();
    const own = new AbortController();
    running = own;
    view.text.textContent = '';
    view.setStatus('Waiting');
    stop.hidden = kind === 'plain';
    const failure = await (kind === 'socket' ? listen : sendRequest)(trial(), view, own.signal).catch(messageOf);
    if (running !== own) return;
    stop.hidden = true;
    if (own.signal.aborted) view.setStatus('Stopped');
    else if (failure !== undefined) view.setStatus(failure, 'bad');
    else if (kind !== 'plain' && view.status.matches('.good')) view.setStatus('Closed by the server');
  }

  stop.onclick = () => {
    running?.abort();
    send.focus();
  };
  form.oninput = () => {
    try {
      curl.textContent = curlOf(trial());
    } catch (error) {
      curl.textContent = messageOf(error);
    }
  };
  onSubmit(form, () => {
    const changesCluster = method !== 'get' && operation.tags.includes('cluster');
    if (!changesCluster || confirm('This changes the running cluster. Send it?')) run();
  });
  return form;
}
