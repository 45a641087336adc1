/** `ringshard/bun`: the set-up module for Bun's test runner. */
import { afterAll, afterEach, beforeAll, beforeEach } from 'bun:test';
import testing from './testing.js';

export const { server } = testing;
await testing.serveJest({ afterAll, afterEach, beforeAll, beforeEach });
