/** Turns on `debugAssert` (src/base/assert.ts) in a server that is loaded afterwards. */
globalThis[Symbol.for('ringshard.debug')] = true;
