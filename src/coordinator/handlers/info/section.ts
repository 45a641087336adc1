/** INFO sections: their interface, selection and rendering. */
import type { AnnouncedRole } from '../../topology/announced-role.js';
import type { Asker } from '../../topology/cluster.js';

/** Names and values in the order in which they are shown. A list has a line for each element. */
export type Fields = Readonly<Record<string, string | number | readonly string[]>>;

export interface Section<Parts = object> {
  /** Lower-case names that select this section. */
  readonly names: readonly string[];
  readonly title: string;
  /** Whether INFO without arguments includes it. */
  readonly isDefault: boolean;
  /**
   * `asker` is the requesting client, if any. It determines whether nodes are listed with TLS or plain ports.
   * `database` is the one that it has selected.
   */
  readonly fields: (server: Parts, asker?: Asker, role?: AnnouncedRole, database?: number) => Fields;
}

type Selectable = Pick<Section, 'names' | 'isDefault'>;

/** Returns the requested sections in a fixed order. Unknown names are ignored, as in Redis. */
export function selectSections<S extends Selectable>(words: readonly string[], sections: readonly S[]): readonly S[] {
  const wanted = new Set(words.length === 0 ? ['default'] : words.map((word) => word.toLowerCase()));
  if (wanted.has('all') || wanted.has('everything')) return sections;
  return sections.filter(
    ({ names, isDefault }) => (isDefault && wanted.has('default')) || names.some((name) => wanted.has(name)),
  );
}

/** A section's text. Some sites ask on every page, and most fields keep their values, so their lines are kept. */
export class SectionText {
  readonly #title: string;
  readonly #names: string[] = [];
  readonly #values: Fields[string][] = [];
  readonly #lines: string[] = [];
  #text: string;

  constructor(title: string) {
    this.#title = `# ${title}\r\n`;
    this.#text = this.#title;
  }

  /** A list that has been passed must not change afterwards. */
  render(fields: Fields): string {
    const [names, values, lines] = [this.#names, this.#values, this.#lines];
    let count = 0;
    let isSame = true;
    for (const name in fields) {
      const value = fields[name] as Fields[string];
      const at = count++;
      if (at < lines.length && names[at] === name && values[at] === value) continue;
      isSame = false;
      names[at] = name;
      values[at] = value;
      lines[at] = linesOf(name, value);
    }
    if (isSame && count === lines.length) return this.#text;
    lines.length = count;
    this.#text = this.#title + lines.join('');
    return this.#text;
  }
}

function linesOf(name: string, value: Fields[string]): string {
  return typeof value === 'object' ? value.map((one) => linesOf(name, one)).join('') : `${name}:${value}\r\n`;
}
