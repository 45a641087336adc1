/** Parses the lines of MONITOR, such as `1700000000.000123 [0 127.0.0.1:50000] "set" "key" "a\n"`. */
import { MAX_LINE_BYTES } from '../plan/limits.js';
import { RecordedCommands } from './commands.js';
import { type LineParser, quoted, type RequestSink, TraceError } from './request.js';

/** The client may be `lua`, a socket's path, or an IPv6 address in brackets of its own. */
const HEAD = /^\+?(\d+\.\d+) \[(\d{1,9}) .*?\] (?=")/;
/** The reply to MONITOR, and what redis-cli prints when the server goes away. */
const CHATTER = /^(\+?OK|Error: Server closed the connection)$/;
const ESCAPES: Readonly<Record<string, number>> = { a: 7, b: 8, t: 9, n: 10, r: 13, '"': 0x22, '\\': 0x5c };
const [SPACE, QUOTE, BACKSLASH] = [0x20, 0x22, 0x5c];

/** How ringshard ends a long argument, and a long command. */
const MORE_BYTES = /\.\.\. \((\d+) more bytes\)$/;
const MORE_ARGUMENTS = /^\.\.\. \(\d+ more arguments\)$/;
/** These would refuse a padded value. */
const PARSES_VALUES = /^(json\.|restore$|bf\.loadchunk$)/i;

/** In seconds, or NaN if the text is no line of MONITOR. */
export function monitorTime(text: string): number {
  return Number(HEAD.exec(text)?.[1]);
}

export function isMonitorLine(text: string): boolean {
  return HEAD.test(text);
}

/** `speed` divides the TTLs in the commands. */
export function monitorParser(speed: number, sink: RequestSink): LineParser {
  const commands = new RecordedCommands(speed, sink);
  let last = '';
  return (text, line) => {
    const [head, time = '', database] = HEAD.exec(text) ?? [];
    if (head === undefined) {
      if (CHATTER.test(text)) return;
      throw new TraceError(`${quoted(text)} is no line of MONITOR`);
    }
    if (isMisprinted(last, time))
      sink.warn(
        "the times go back within a second and vary in their number of digits, as Dragonfly's do, so the pace is not the recorded one: give --speed max",
      );
    last = time;
    const words = wordsOf(text, head.length);
    const isShortened = text.includes(' more bytes)"');
    if (MORE_ARGUMENTS.test(words.at(-1) ?? '') || (isShortened && PARSES_VALUES.test(words[0] ?? ''))) {
      sink.skip('commands that MONITOR has cut off');
      sink.warn('MONITOR has cut off long commands, which were skipped; each may have had thousands of keys');
      return;
    }
    const padded = isShortened ? restoreLengths(words) : 0;
    sink.paddedBytes += padded;
    commands.add(words, { line, time: Number(time), database: Number(database), weight: text.length + padded });
  };
}

/** Microseconds without their leading zeros read as a later time than the longer number that follows them. */
function isMisprinted(last: string, time: string): boolean {
  if (time.length <= last.length) return false;
  const [before, now] = [Number(last), Number(time)];
  return now < before && Math.floor(now) === Math.floor(before);
}

function wordsOf(text: string, from: number): string[] {
  const words: string[] = [];
  let backslash = text.indexOf('\\', from);
  for (let at = from; at < text.length;) {
    if (text.charCodeAt(at) !== QUOTE) throw new TraceError(`expected a quote at ${quoted(text.slice(at))}`);
    let end = text.indexOf('"', at + 1);
    if (backslash >= 0 && backslash < end) {
      end = addEscaped(text, at + 1, words);
      backslash = text.indexOf('\\', end);
    } else if (end >= 0) words.push(text.slice(at + 1, end));
    if (end < 0) throw new TraceError('a quote is not closed');
    for (at = end + 1; text.charCodeAt(at) === SPACE;) at++;
  }
  return words;
}

let scratch = Buffer.alloc(0);

/** Adds the word that starts at `at`. Returns the index of its closing quote, or -1. */
function addEscaped(text: string, from: number, words: string[]): number {
  if (scratch.length < text.length) scratch = Buffer.allocUnsafe(2 * text.length);
  let length = 0;
  for (let at = from; at < text.length; at++) {
    let byte: number | undefined = text.charCodeAt(at);
    if (byte === QUOTE) {
      words.push(scratch.toString('latin1', 0, length));
      return at;
    }
    if (byte === BACKSLASH) {
      const start = at++;
      byte =
        text[at] === 'x'
          ? 16 * digitOf(text.charCodeAt(++at)) + digitOf(text.charCodeAt(++at))
          : ESCAPES[text[at] ?? ''];
      if (byte === undefined || Number.isNaN(byte))
        throw new TraceError(`${quoted(text.slice(start, at + 1))} is no escape`);
    }
    scratch[length++] = byte;
  }
  return -1;
}

/** The value of a hexadecimal digit, or NaN. */
function digitOf(code: number): number {
  if (code >= 0x30 && code <= 0x39) return code - 0x30;
  const letter = (code | 0x20) - 0x61;
  return letter >= 0 && letter < 6 ? letter + 10 : Number.NaN;
}

/** Gives shortened arguments their length back. Returns the number of bytes added. */
function restoreLengths(words: string[]): number {
  let added = 0;
  for (const [i, word] of words.entries()) {
    const more = MORE_BYTES.exec(word);
    if (more === null) continue;
    added += Number(more[1]);
    if (added > MAX_LINE_BYTES) throw new TraceError(`the command has over ${MAX_LINE_BYTES} bytes`);
    words[i] = pad(word.slice(0, more.index), Number(more[1]));
  }
  return added;
}

/**
 * Repeats `start`, each time with other byte values. The copies have its inner repetitions but do not match each other, so
 * the whole compresses about as well as `start`.
 */
function pad(start: string, more: number): string {
  const bytes = Buffer.alloc(start.length + more);
  bytes.write(start, 'latin1');
  for (let at = start.length; at < bytes.length; at++) bytes[at] = 5 * (bytes[at - start.length] as number) + 1;
  return bytes.toString('latin1');
}
