/** The inputs that the editors share: bytes as text or hexadecimal, and times to live. */
import { $input, find } from '../../dom.js';
import { hexOf, isPrintable, textOf, toBytes } from '../bytes.js';
import { showFailure } from './selection.js';

/** Undefined for control characters but tab and LF: a text area would hide them, and turns CR into LF. */
function plainTextOf(bytes: Uint8Array): string | undefined {
  return bytes.some((byte) => byte < 32 && byte !== 9 && byte !== 10) ? undefined : textOf(bytes);
}

function escapedTextOf(bytes: Uint8Array): string {
  const escaped = (byte: number) =>
    byte === 10 || (isPrintable(byte) && byte !== 0x5c) ? String.fromCharCode(byte) : `\\x${hexOf(byte)}`;
  return [...bytes].map(escaped).join('');
}

/** The split leaves the escapes at the odd positions. */
function bytesOfEscaped(text: string): Uint8Array {
  const parts = text.split(/\\x([0-9a-f]{2})/i);
  return Uint8Array.from(parts.flatMap((part, i) => (i % 2 === 0 ? [...toBytes(part)] : Number.parseInt(part, 16))));
}

function bytesOfHex(text: string): Uint8Array {
  const digits = text.replace(/\s/g, '');
  if (!/^([0-9a-f]{2})*$/i.test(digits)) throw new Error('that is no sequence of hexadecimal bytes');
  return Uint8Array.from(digits.match(/../g) ?? [], (byte) => Number.parseInt(byte, 16));
}

/** A text area for bytes, and the check box that says whether they are written in hexadecimal. The box keeps the bytes. */
export class BytesInput {
  readonly area: HTMLTextAreaElement;
  readonly hexBox: HTMLInputElement;
  /** Reads the area in the notation that it was last filled in. */
  #bytesOf: (text: string) => Uint8Array = toBytes;

  constructor(area: HTMLTextAreaElement, hexBox: HTMLInputElement) {
    this.area = area;
    this.hexBox = hexBox;
    hexBox.addEventListener('change', () => {
      try {
        this.#show(this.read(), hexBox.checked);
      } catch (error) {
        hexBox.checked = true;
        showFailure(error);
      }
    });
  }

  static at(area: string, hexBox: string): BytesInput {
    return new BytesInput(find(area, HTMLTextAreaElement), $input(hexBox));
  }

  fill(bytes: Uint8Array): void {
    this.#show(bytes, plainTextOf(bytes) === undefined);
  }

  /** As text, bytes that are no plain text get escapes. */
  #show(bytes: Uint8Array, asHex: boolean): void {
    const text = plainTextOf(bytes);
    this.hexBox.checked = asHex;
    this.area.value = asHex ? [...bytes].map(hexOf).join(' ') : (text ?? escapedTextOf(bytes));
    if (asHex) this.#bytesOf = bytesOfHex;
    else this.#bytesOf = text === undefined ? bytesOfEscaped : toBytes;
  }

  read(): Uint8Array {
    return this.#bytesOf(this.area.value);
  }

  setReadOnly(isReadOnly: boolean): void {
    this.area.readOnly = isReadOnly;
    this.hexBox.disabled = isReadOnly;
  }
}

/** A time to live in milliseconds, as its input shows it. */
export const ttlText = (ms = -1): string => (ms < 0 ? '' : String(ms / 1000));

/** The options for SET and HSETEX. */
export type Expiry = [] | ['KEEPTTL'] | ['PX', ms: number];

/** An input that still has the text `before` keeps the current expiry. */
export function expiryOf(input: HTMLInputElement, before: string | undefined): Expiry {
  const text = input.value.trim();
  if (text === before) return ['KEEPTTL'];
  if (text === '') return [];
  const ms = Math.round(Number(text) * 1000);
  if (!(ms > 0)) throw new Error('the time to live must be more than 0 seconds');
  // The server would refuse it only after the value has been written.
  if (!Number.isSafeInteger(ms)) throw new Error('the time to live is too long');
  return ['PX', ms];
}

/** Shows or hides inputs with their labels. */
export function showInputs(isShown: boolean, ...inputs: readonly HTMLElement[]): void {
  for (const input of inputs) input.closest('label')?.toggleAttribute('hidden', !isShown);
}

/** Returns whether the form has an input that can be typed in. */
export function focusFirstInput(form: string): boolean {
  const input = document.querySelector<HTMLElement>(`${form} label:not([hidden]) :read-write`);
  input?.focus();
  return input !== null;
}
