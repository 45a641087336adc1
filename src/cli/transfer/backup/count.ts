/** Checks what the tools read in a file against what its server counted while writing it. */
import { KEYS_FIELD } from '../../../lifecycle/snapshot/file.js';
import type { FileSurvey } from '../file-source.js';
import type { BackupFile } from './manifest.js';

/** Returns the number of keys that are restored from the file. Those of older releases have no count to check. */
export function checkedCount({ name, bins }: BackupFile, { keys, aux }: FileSurvey): number {
  const field = aux[KEYS_FIELD];
  if (field === undefined) return keys;
  const counts: number[] = [JSON.parse(Buffer.from(field).toString())].flat();
  // A total says nothing about some of the bins.
  if (counts.length === 1 && bins !== undefined) return keys;
  const saved = counts.reduce((sum, count, bin) => ((bins?.includes(bin) ?? true) ? sum + count : sum), 0);
  if (saved !== keys) throw new Error(`the server saved ${saved} keys in ${name}, but ${keys} are found there`);
  return saved;
}
