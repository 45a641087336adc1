/**
 * Preloaded into every server thread. While the file HELD_SAVE exists, a save of dump.rdb blocks before its first byte
 * and creates HELD_SAVE.begun. The save fails once HELD_SAVE is removed.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const POLL_MS = 5;
const sleeper = new Int32Array(new SharedArrayBuffer(4));
const { openSync, existsSync } = fs;

fs.openSync = (path, ...rest) => {
  if (/dump\.rdb\.\w+\.tmp$/.test(String(path)) && existsSync(process.env.HELD_SAVE)) {
    fs.writeFileSync(`${process.env.HELD_SAVE}.begun`, '');
    while (existsSync(process.env.HELD_SAVE)) Atomics.wait(sleeper, 0, 0, POLL_MS);
    throw new Error('the disk does not work');
  }
  return openSync(path, ...rest);
};
syncBuiltinESMExports();
