/** `ringshard/vitest`: the set-up module for Vitest. */
import { afterAll, beforeEach } from 'vitest';
import testing from './testing.js';

export const { server } = testing;
await testing.serveVitest({ afterAll, beforeEach });
