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

/** INFO's text: a line for each field, and an empty one between sections. */
export function renderSections(sections: readonly { readonly title: string; readonly fields: Fields }[]): string {
  return sections
    .map(({ title, fields }) => {
      const lines = Object.entries(fields).flatMap(([name, value]) => [value].flat().map((one) => `${name}:${one}`));
      return [`# ${title}`, ...lines].map((line) => `${line}\r\n`).join('');
    })
    .join('\r\n');
}
