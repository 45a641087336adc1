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
function fillTable(selector, rows, otherwise) {
  $(selector).replaceChildren(...(rows.length > 0 ? rows : [make('tr', '', textCell(otherwise))]));
}

const digits = (value) => value === 0 ? '0' : Math.abs(value) >= 100 ? Math.round(value).toLocaleString('en-US') : String(Number(value.toPrecision(3)));
const scaled = (value) => value >= 1e9 ? digits(value / 1e9) + ' G' : value >= 1e6 ? digits(value / 1e6) + ' M' : value >= 1e4 ? digits(value / 1e3) + ' k' : digits(value);
const WRITE = {
  rate: (value) => scaled(value) + '/s',
  count: scaled,
  share: (value) => digits(value * 100) + ' %',
  micros: (value) => value >= 1e6 ? digits(value / 1e6) + ' s' : value >= 1e3 ? digits(value / 1e3) + ' ms' : digits(value) + ' \u00b5s',
  bytes: (value) => value >= 2 ** 30 ? digits(value / 2 ** 30) + ' GiB' : value >= 2 ** 20 ? digits(value / 2 ** 20) + ' MiB' : value >= 1024 ? digits(value / 1024) + ' KiB' : digits(value) + ' B',
};
const shown = (write) => (value) => value == null ? '\u2013' : WRITE[write](value);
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
function textOf(bytes) {
  try { return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes); } catch { return undefined; }
}
const hexOf = (byte) => byte.toString(16).padStart(2, '0');
/** A key for display, with control characters and non-text bytes escaped as \x00. */
function nameOf(bytes) {
  const text = textOf(bytes);
  const escape = (character) => '\\x' + hexOf(character.charCodeAt(0));
  if (text === undefined) return [...bytes].map((byte) => byte > 31 && byte < 127 ? String.fromCharCode(byte) : '\\x' + hexOf(byte)).join('');
  return text === '' ? '(empty)' : text.replace(/[\x00-\x1f\x7f]/g, escape);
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
/** Runs commands with binary-safe arguments. Bulk strings in the results are base64. */
async function askBytes(commands, db) {
  const written = commands.map(([name, ...words]) => [name, ...words.map((word) => typeof word === 'number' ? word : toBase64(typeof word === 'string' ? toBytes(word) : word))]);
  return (await ask(written, db, 'base64')).results.map(resultOf);
}
`;
