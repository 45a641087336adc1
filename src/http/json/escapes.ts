/** Bytes as text for people: what cannot be shown is written as `\xNN`. */
import { isUtf8 } from 'node:buffer';

const CONTROL = /[^\t\n\r -~\u0080-\uffff]/g;
const NOT_PRINTABLE = /[^ -~]/g;

/** Valid UTF-8 stays text, with its tabs and line ends. Of anything else only printable ASCII stays. */
export function withEscapes(bytes: Buffer): string {
  const hex = (character: string) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return isUtf8(bytes) ? bytes.toString().replace(CONTROL, hex) : bytes.toString('latin1').replace(NOT_PRINTABLE, hex);
}
