/** Index definitions in an RDB file. Redis ignores the aux field, and a file without indexes lacks it. */
import type { Source } from './definition.js';

export const INDEXES_FIELD = 'ringshard-indexes';

export function auxOfIndexes(sources: readonly Source[]): Record<string, string> {
  return sources.length === 0 ? {} : { [INDEXES_FIELD]: JSON.stringify(sources) };
}

/** Throws an Error if the field is no list of arguments. */
export function indexesOfAux(aux: Readonly<Record<string, Uint8Array>>): Source[] {
  const field = aux[INDEXES_FIELD];
  const sources: unknown = field === undefined ? [] : JSON.parse(Buffer.from(field).toString());
  const isSource = (words: unknown): boolean => Array.isArray(words) && words.every((word) => typeof word === 'string');
  if (!Array.isArray(sources) || !sources.every(isSource)) throw new Error('its search indexes are damaged');
  return sources;
}
