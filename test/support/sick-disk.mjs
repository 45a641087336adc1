/** Preloaded into every server thread. Delays the writes and syncs of files as a file says that sick-disk.ts updates. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const POLL_MS = 5;
const NAP = new Int32Array(new SharedArrayBuffer(4));

let polledAt = Number.NEGATIVE_INFINITY;
let sickness = {};

function isDelayed(kind, descriptor, since) {
  const now = performance.now();
  if (now - polledAt >= POLL_MS) {
    polledAt = now;
    sickness = JSON.parse(fs.readFileSync(process.env.SICK_DISK_FILE, 'utf8'));
  }
  return now - since < (sickness[kind] ?? 0) && descriptor > 2;
}

function block(kind, descriptor, since) {
  while (isDelayed(kind, descriptor, since)) Atomics.wait(NAP, 0, 0, POLL_MS);
}

for (const [name, kind] of Object.entries({ write: 'writeMs', fdatasync: 'syncMs', fsync: 'syncMs' })) {
  const [onPool, inPlace] = [fs[name], fs[`${name}Sync`]];
  fs[`${name}Sync`] = (descriptor, ...rest) => {
    block(kind, descriptor, performance.now());
    return inPlace(descriptor, ...rest);
  };
  const later = (since, args) => {
    if (sickness.blocks) block(kind, args[0], since);
    if (isDelayed(kind, args[0], since)) setTimeout(later, POLL_MS, since, args);
    else onPool(...args);
  };
  // A proxy keeps the properties that `promisify` looks for.
  fs[name] = new Proxy(onPool, { apply: (_call, _this, args) => later(performance.now(), args) });
}
syncBuiltinESMExports();
