/** Stores sources, loaded scripts and guards in the aux fields of a log's snapshot: an index, and a field per source. */
import { Failure } from '../../message/value.js';
import type { Code } from '../runner/run.js';
import { type ScriptCache, scriptOf } from '../scripts/cache.js';
import type { Bodies } from './bodies.js';
import type { Guard } from './guards.js';

const INDEX_FIELD = 'ringshard-units';
const SOURCE_PREFIX = 'ringshard-script-';

/** Lists of SHA-1s. `loaded` and `cached` are in the script cache, from SCRIPT LOAD and from EVAL. */
type Index = Record<'young' | 'old' | 'loaded' | 'cached', readonly string[]> & { readonly guards: readonly Guard[] };

const EMPTY: Index = { young: [], old: [], loaded: [], cached: [], guards: [] };

export function writeFields(bodies: Bodies, cache: ScriptCache, guards: readonly Guard[]): Record<string, string> {
  const fields: Record<string, string> = {};
  const store = ({ sha, source }: Code): string => {
    fields[SOURCE_PREFIX + sha] = source;
    return sha;
  };
  const [young = [], old = []] = bodies.generations.map((codes) => codes.map(store));
  const cached = [...old, ...young].filter((sha) => cache.find(sha) !== undefined);
  fields[INDEX_FIELD] = JSON.stringify({ young, old, loaded: cache.kept.map(store), cached, guards } satisfies Index);
  return fields;
}

/** Replaces the contents of `bodies` and `cache`, and returns the guards. */
export function readFields(
  fields: Readonly<Record<string, Uint8Array>>,
  bodies: Bodies,
  cache: ScriptCache,
): readonly Guard[] {
  const text = (name: string): string => Buffer.from(fields[name] as Uint8Array).toString();
  const codeOf = (sha: string): Code => ({ sha, source: text(SOURCE_PREFIX + sha) });
  const { young, old, loaded, cached, guards }: Index = INDEX_FIELD in fields ? JSON.parse(text(INDEX_FIELD)) : EMPTY;
  bodies.restore(young.map(codeOf), old.map(codeOf));
  cache.clear();
  for (const sha of loaded) {
    const script = scriptOf(codeOf(sha).source, sha);
    if (!(script instanceof Failure)) cache.keep(script);
  }
  for (const sha of cached) cache.remember((bodies.find(sha) as Code).source);
  return guards;
}
