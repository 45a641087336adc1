/** An HTML template tag that escapes every interpolated value except Html instances. */

export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

type Hole = Html | string | number | undefined | readonly Html[];

export function html(parts: TemplateStringsArray, ...holes: Hole[]): Html {
  return new Html(parts.reduce((text, part, at) => text + textOf(holes[at - 1]) + part));
}

/** JSON for a <script> element, escaped so that it cannot close the element. */
export function json(data: unknown): Html {
  return new Html(JSON.stringify(data).replace(/[<>&\u2028\u2029]/g, unicodeEscape));
}

/** Unescaped text. Use it only for bundled styles and scripts, never for external input. */
export function raw(text: string): Html {
  return new Html(text);
}

function textOf(hole: Hole): string {
  if (hole === undefined) return '';
  if (hole instanceof Html) return hole.text;
  if (Array.isArray(hole)) return hole.map((part: Html) => part.text).join('');
  return String(hole).replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
