/** Shared helpers of the dashboard script: DOM, number formatting, bytes and requests. */
export const BASE = String.raw`
'use strict';
const $ = (selector) => document.querySelector(selector);
function make(name, text, ...children) {
  const element = document.createElement(name);
  if (text !== undefined && text !== '') element.textContent = text;
  element.append(...children);
  return element;
}
/** A table cell styled for text rather than numbers. */
function textCell(...content) {
  const cell = make('td', '', ...content);
  cell.className = 'text';
  return cell;
}
const row = (...cells) => make('tr', '', ...cells.map((cell) => cell instanceof Element ? cell : make('td', String(cell))));
function emptyRow(text) {
  const cell = textCell(text);
  cell.colSpan = 20;
  return row(cell);
}
function fillTable(selector, rows, otherwise) {
  $(selector).replaceChildren(...(rows.length > 0 ? rows : [emptyRow(otherwise)]));
}
/** Replacing what has not changed would close a tooltip, end a selection, or be read out again. */
function replaceIfChanged(parent, nodes) {
  if (nodes.length !== parent.childNodes.length || nodes.some((node, i) => !node.isEqualNode(parent.childNodes[i]))) parent.replaceChildren(...nodes);
}
/** For lists of buttons: rows do not move while the keyboard's focus is in them, nor between press and release. */
function refill(parent, nodes) {
  if (parent.querySelector(':focus-visible, :active') === null) parent.replaceChildren(...nodes);
}
const classed = (className, element) => Object.assign(element, { className });
const muted = (name, text) => classed('muted', make(name, text));
function flagged(element, isBad) {
  element.classList.toggle('bad', isBad);
  return element;
}
/** An element whose swatches, bars and borders have the CSS color tint. */
function tinted(name, className, tint) {
  const element = classed(className, make(name));
  element.style.setProperty('--group', tint);
  return element;
}
function bar(share) {
  const element = classed('bar', make('span'));
  element.style.setProperty('--share', Math.min(1, share || 0) * 100 + '%');
  return element;
}
function linkButton(text, act) {
  const button = classed('key', make('button', text));
  button.addEventListener('click', act);
  return button;
}

const digits = (value) => value === 0 ? '0' : Math.abs(value) >= 100 ? Math.round(value).toLocaleString('en-US') : String(Number(value.toPrecision(3)));
const scaled = (value) => value >= 1e9 ? digits(value / 1e9) + ' G' : value >= 1e6 ? digits(value / 1e6) + ' M' : value >= 1e4 ? digits(value / 1e3) + ' k' : digits(value);
const WRITE = {
  rate: (value) => scaled(value) + '/s',
  count: scaled,
  /* Neither nearly all nor nearly nothing is rounded to all or nothing. */
  share: (value) => (value > 0 && value < 1e-4 ? '< 0.01' : value < 1 && value > 0.999 ? '> 99.9' : digits(value * 100)) + ' %',
  flow: (value) => WRITE.bytes(value) + '/s',
  micros: (value) => value >= 1e6 ? digits(value / 1e6) + ' s' : value >= 1e3 ? digits(value / 1e3) + ' ms' : digits(value) + ' \u00b5s',
  bytes: (value) => value >= 2 ** 30 ? digits(value / 2 ** 30) + ' GiB' : value >= 2 ** 20 ? digits(value / 2 ** 20) + ' MiB' : value >= 1024 ? digits(value / 1024) + ' KiB' : digits(value) + ' B',
};
const shown = (write) => (value) => value == null ? '\u2013' : WRITE[write](value);
const counted = (count, word) => count + ' ' + word + (count === 1 ? '' : 's');
/** Unix seconds as the local time of day. */
const clock = (time) => new Date(time * 1000).toTimeString().slice(0, 8);
function duration(ms) {
  const minutes = Math.floor(ms / 60000);
  if (minutes < 1) return Math.floor(ms / 1000) + ' s';
  return minutes < 60 ? minutes + ' min' : minutes < 2880 ? Math.floor(minutes / 60) + ' h ' + minutes % 60 + ' min' : Math.floor(minutes / 1440) + ' days';
}

const toBytes = (text) => new TextEncoder().encode(text);
const fromBase64 = (text) => Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
function toBase64(bytes) {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return btoa(text);
}
/** Decodes UTF-8; undefined if invalid. */
function textOf(bytes, stream = false) {
  try { return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes, { stream }); } catch { return undefined; }
}
const hexOf = (byte) => byte.toString(16).padStart(2, '0');
/** A key for display, with control characters and non-text bytes escaped as \x00. */
function nameOf(bytes) {
  const text = textOf(bytes);
  const escape = (character) => '\\x' + hexOf(character.charCodeAt(0));
  if (text === undefined) return [...bytes].map((byte) => byte > 31 && byte < 127 ? String.fromCharCode(byte) : '\\x' + hexOf(byte)).join('');
  return text === '' ? '(empty)' : text.replace(/[\x00-\x1f\x7f]/g, escape);
}

/** A server that hangs must not leave the last figures standing as if they were new. */
const ANSWER_MS = 5000;
async function fetchJson(path) {
  const answer = await fetch(path, { signal: AbortSignal.timeout(ANSWER_MS) });
  if (answer.ok) return answer.json();
  const problem = await answer.json().catch(() => ({}));
  throw Object.assign(new Error(problem.detail ?? 'the server answers with ' + answer.status), { isRefusal: answer.status < 500 });
}

async function ask(commands, db, encoding) {
  const answer = await fetch('dashboard/commands?encoding=' + encoding + '&db=' + encodeURIComponent(db), { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(commands) });
  const body = await answer.json();
  if (body.error) throw new Error(body.error.message);
  if (!answer.ok) throw new Error(body.detail);
  return body;
}
function resultOf(one) {
  if (one.error) throw new Error(one.error.message);
  return one.result;
}
/** Runs commands with binary-safe arguments. Bulk strings in the results are base64, unless the encoding is escapes. */
async function askBytes(commands, db, encoding = 'base64') {
  const written = commands.map(([name, ...words]) => [name, ...words.map((word) => typeof word === 'number' ? word : toBase64(typeof word === 'string' ? toBytes(word) : word))]);
  return (await ask(written, db, encoding)).results.map(resultOf);
}
`;
