/** Runs before each test file. */
import { Socket } from 'node:net';
import { isProxy } from 'node:util/types';
import * as fc from 'fast-check';
import './debug.cjs';
import './evidence.js';
import { SEED } from './seed.js';

fc.configureGlobal({ seed: SEED });

if (isProxy(Socket.prototype.connect)) {
  throw new Error('An earlier file of this worker has redirected its connections: see REDIRECTING in vitest.config.ts');
}
