/** `--workload hash`: every key is a hash with the fields `field:0`, `field:1` and so on. */
import { readCommand } from './command.js';
import type { Preset } from './presets.js';
import { parseWord } from './template.js';
import type { Word } from './workload.js';

export const HASH_WORKLOAD = 'hash';
export const DEFAULT_FIELDS = 10;
export const MAX_FIELDS = 10_000;

export function hashPreset(fields: number): Preset {
  const field = `field:{int:0:${fields - 1}}`;
  return {
    operations: [
      readCommand(`HGET {key} ${field}`, 60, 'redis'),
      readCommand(`HSET {key} ${field} {value}`, 30, 'redis'),
      readCommand('HGETALL {key}', 10, 'redis'),
    ],
    fields,
    // Strings left by another workload would cause WRONGTYPE errors.
    keyPrefix: 'hash:',
    preload: true,
  };
}

/** The command that preloads one hash. */
export function hashPreload(fields: number): Word[] {
  const pairs = Array.from({ length: fields }, (_, i) => [`field:${i}`, '{value}']);
  return ['HSET', '{key}', ...pairs.flat()].map(parseWord);
}
