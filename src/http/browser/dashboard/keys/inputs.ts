/** The inputs that the editors share: bytes as text or hexadecimal, and times to live. */
import { $input, find } from '../../dom.js';
import { hexOf, textOf, toBytes } from '../bytes.js';

/** A text area for bytes, and the check box that says whether they are written in hexadecimal. */
export class BytesInput {
  readonly area: HTMLTextAreaElement;
  readonly hexBox: HTMLInputElement;

  constructor(area: HTMLTextAreaElement, hexBox: HTMLInputElement) {
    this.area = area;
    this.hexBox = hexBox;
  }

  static at(area: string, hexBox: string): BytesInput {
    return new BytesInput(find(area, HTMLTextAreaElement), $input(hexBox));
  }

  /** Uses hexadecimal for control characters but tab and LF: a text area would hide them, and turns CR into LF. */
  fill(bytes: Uint8Array): void {
    const text = bytes.some((byte) => byte < 32 && byte !== 9 && byte !== 10) ? undefined : textOf(bytes);
    this.hexBox.checked = text === undefined;
    this.area.value = text ?? [...bytes].map(hexOf).join(' ');
  }

  read(): Uint8Array {
    if (!this.hexBox.checked) return toBytes(this.area.value);
    const digits = this.area.value.replace(/\s/g, '');
    if (!/^([0-9a-f]{2})*$/i.test(digits)) throw new Error('that is no sequence of hexadecimal bytes');
    return Uint8Array.from(digits.match(/../g) ?? [], (byte) => Number.parseInt(byte, 16));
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
