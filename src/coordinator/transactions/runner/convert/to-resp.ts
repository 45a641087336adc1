/** Converts a script's result to a reply. It runs no metamethods, and its work counts towards the script's limits. */
import { allocate, LuaTable, type LuaValue, noteNesting, step } from '../../../lua/index.js';
import { trimLineEnds } from './errors.js';
import { doubleToText, untilNul } from './text.js';

/** About where Redis's Lua stack ends. */
const MAX_DEPTH = 7990;
const TOO_DEEP = '-ERR reached lua stack limit\r\n';
/** Longer replies are returned as bytes. */
const TEXT_MAX = 16 * 1024;
const ELEMENT_STEPS = 6;
const LINE_END = /[\r\n]/;
/** By length. Each would take two copies of short strings. */
const BULK_HEADERS = Array.from({ length: 256 }, (_, length) => `$${length}\r\n`);
const [LF, CR, SPACE] = [10, 13, 32];

/** `isResp3` is the client's protocol. `hasBooleans`: the script has chosen RESP3 for itself. */
export function toResp(value: LuaValue, isResp3: boolean, hasBooleans: boolean): string | Uint8Array {
  if (typeof value === 'number') return integer(value);
  if (typeof value === 'string' && value.length < TEXT_MAX) return `${bulkHeader(value.length)}${value}\r\n`;
  const writer = new ResultWriter(isResp3, hasBooleans);
  writer.write(value);
  return writer.end();
}

function bulkHeader(length: number): string {
  return length < BULK_HEADERS.length ? (BULK_HEADERS[length] as string) : `$${length}\r\n`;
}

/** Makes any text fit on one line of the protocol. */
export function errorLine(text: string): string {
  return oneLine(trimLineEnds(untilNul(text)));
}

/** Turns line ends into spaces. `replace` would take some 60 bytes of memory for each. */
function oneLine(text: string): string {
  if (!LINE_END.test(text)) return text;
  const bytes = Buffer.from(text, 'latin1');
  for (let i = 0; i < bytes.length; i++) if (bytes[i] === CR || bytes[i] === LF) bytes[i] = SPACE;
  return bytes.toString('latin1');
}

/** Truncates as x86-64 does: NaN and numbers out of range become -2^63. */
function integer(value: number): string {
  const size = Math.abs(value);
  if (size < 2 ** 53) return `:${Math.trunc(value)}\r\n`;
  return `:${BigInt(size < 2 ** 63 ? value : -(2 ** 63))}\r\n`;
}

class ResultWriter {
  readonly #isResp3: boolean;
  readonly #hasBooleans: boolean;
  /** The tables that contain the current value. */
  readonly #path: LuaTable[] = [];
  /** The output that precedes `#text`. */
  #chunks: Buffer[] | undefined;
  #text = '';

  constructor(isResp3: boolean, hasBooleans: boolean) {
    this.#isResp3 = isResp3;
    this.#hasBooleans = hasBooleans;
  }

  write(value: LuaValue): void {
    if (typeof value === 'string') this.#bulk(value);
    else if (typeof value === 'number') this.#add(integer(value));
    else if (value instanceof LuaTable) this.#table(value);
    else if (typeof value === 'boolean' && this.#hasBooleans && this.#isResp3) this.#add(value ? '#t\r\n' : '#f\r\n');
    else if (value === true || (value === false && this.#hasBooleans)) this.#add(integer(Number(value)));
    else this.#add(this.#isResp3 ? '_\r\n' : '$-1\r\n');
  }

  end(): string | Uint8Array {
    if (this.#chunks === undefined) return this.#text;
    this.#flush();
    const whole = new Uint8Array(this.#chunks.reduce((sum, chunk) => sum + chunk.length, 0));
    let at = 0;
    for (const chunk of this.#chunks) {
      whole.set(chunk, at);
      at += chunk.length;
    }
    return whole;
  }

  #add(text: string): void {
    step(ELEMENT_STEPS);
    allocate(text.length);
    this.#text += text;
    if (this.#text.length > TEXT_MAX) this.#flush();
  }

  #flush(): void {
    this.#chunks ??= [];
    this.#chunks.push(Buffer.from(this.#text, 'latin1'));
    this.#text = '';
  }

  #bulk(text: string): void {
    this.#add(`${bulkHeader(text.length)}${text}\r\n`);
  }

  /** Writes a type that RESP2 sends as a string. */
  #scalar(mark: string, text: string): void {
    if (this.#isResp3) this.#add(`${mark}${text}\r\n`);
    else this.#bulk(text);
  }

  #table(table: LuaTable): void {
    const hasFields = table.keys.length !== 0;
    if (hasFields && (this.#line(table) || this.#number(table) || this.#verbatim(table))) return;
    const path = this.#path;
    step(path.length >> 4);
    // A cycle is cut where it closes: with two branches, following it to the depth limit would never end.
    if (path.length >= MAX_DEPTH || path.includes(table)) {
      this.#add(TOO_DEEP);
      return;
    }
    path.push(table);
    noteNesting(path.length);
    const map = table.get('map');
    const set = table.get('set');
    if (map instanceof LuaTable) this.#entries(map, true);
    else if (set instanceof LuaTable) this.#entries(set, false);
    else this.#array(table);
    path.pop();
  }

  /** Like the next two, returns false if the table is not of this type. */
  #line(table: LuaTable): boolean {
    const error = table.get('err');
    const text = typeof error === 'string' ? error : table.get('ok');
    if (typeof text !== 'string') return false;
    step(text.length);
    if (text === error) this.#add(`${errorLine(`-${text}`)}\r\n`);
    else this.#add(text === 'OK' ? '+OK\r\n' : `+${oneLine(untilNul(text))}\r\n`);
    return true;
  }

  #number(table: LuaTable): boolean {
    const double = table.get('double');
    if (typeof double === 'number') {
      this.#scalar(',', Object.is(double, -0) ? '-0' : doubleToText(double));
      return true;
    }
    const digits = table.get('big_number');
    if (typeof digits !== 'string') return false;
    step(digits.length);
    this.#scalar('(', oneLine(digits));
    return true;
  }

  #verbatim(table: LuaTable): boolean {
    const fields = table.get('verbatim_string');
    if (!(fields instanceof LuaTable)) return false;
    const format = fields.get('format');
    const text = fields.get('string');
    if (typeof format !== 'string' || typeof text !== 'string') return false;
    if (this.#isResp3) this.#add(`=${text.length + 4}\r\n${untilNul(format.slice(0, 3)).padEnd(3)}:${text}\r\n`);
    else this.#bulk(text);
    return true;
  }

  #array(table: LuaTable): void {
    let count = 0;
    while (table.get(count + 1) !== undefined) count++;
    this.#add(`*${count}\r\n`);
    for (let i = 1; i <= count; i++) this.write(table.get(i));
  }

  #entries(table: LuaTable, isMap: boolean): void {
    let count = 0;
    for (let at = table.advance(0); at !== 0; at = table.advance(at)) count++;
    if (this.#isResp3) this.#add(`${isMap ? '%' : '~'}${count}\r\n`);
    else this.#add(`*${isMap ? 2 * count : count}\r\n`);
    for (let at = table.advance(0); at !== 0; at = table.advance(at)) {
      this.write(table.keyAt(at));
      if (isMap) this.write(table.valueAt(at));
    }
  }
}
