/** Keys and values are bytes. They travel as base64, and are shown as text where they are text. */

const PREVIEW_CHARACTERS = 120;

export const NO_BYTES: Uint8Array = new Uint8Array();

export const toBytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const fromBase64 = (text: string): Uint8Array => Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
export const hexOf = (byte: number): string => byte.toString(16).padStart(2, '0');
export const isPrintable = (byte: number): boolean => byte > 31 && byte < 127;

export function toBase64(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return btoa(text);
}

export const isSame = (a: Uint8Array, b: Uint8Array): boolean =>
  a.length === b.length && a.every((byte, i) => byte === b[i]);

/** Decodes UTF-8; undefined if it is invalid. With `isCut`, an incomplete last character is left out. */
export function textOf(bytes: Uint8Array, isCut = false): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes, { stream: isCut });
  } catch {
    return undefined;
  }
}

/** A key for display, with control characters and non-text bytes escaped as \x00. */
export function nameOf(bytes: Uint8Array): string {
  if (bytes.length === 0) return '(empty)';
  const shown = (byte: number) => (isPrintable(byte) ? String.fromCharCode(byte) : `\\x${hexOf(byte)}`);
  const text = textOf(bytes);
  if (text === undefined) return [...bytes].map(shown).join('');
  return text.replace(/[^ -~\x80-\uffff]/g, (control) => shown(control.charCodeAt(0)));
}

export function preview(bytes: Uint8Array): string {
  const text = nameOf(bytes);
  return text.length > PREVIEW_CHARACTERS ? `${text.slice(0, PREVIEW_CHARACTERS)}…` : text;
}
