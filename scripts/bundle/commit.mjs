/** Finds the commit that a build is made from. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const git = (...args) => spawnSync('git', args, { encoding: 'utf8' }).stdout?.trim() ?? '';

/**
 * Returns eight hex digits, and `-dirty` if the sources differ from that commit. A copy of the sources may lie in another
 * project's repository, so without one of its own only the variable SOURCE_COMMIT counts. Zeros mean unknown, as in Redis.
 */
export function currentCommit() {
  const head = existsSync('.git') ? git('rev-parse', 'HEAD') : '';
  const isDirty = head !== '' && git('--no-optional-locks', 'status', '--porcelain', '--', 'src') !== '';
  const digits = /^[0-9a-f]{7,8}/.exec(head || (process.env.SOURCE_COMMIT ?? ''))?.[0] ?? '00000000';
  return isDirty ? `${digits}-dirty` : digits;
}
