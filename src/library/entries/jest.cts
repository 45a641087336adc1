/** `ringshard/jest`: the set-up module for Jest. */
const { server, serveJest }: Testing = require('./testing.js');

declare const beforeAll: unknown;

const hooks: JestHooks = typeof beforeAll === 'function' ? globalThis : require('@jest/globals');
if (!hooks.beforeAll) throw new Error('ringshard/jest belongs in setupFilesAfterEnv');
const ready = serveJest(hooks);
// Jest 30 awaits a function that a set-up file exports.
module.exports = () => ready;
module.exports.server = server;
