/** `ringshard/node-test` for `import`, which can wait for the server. */
import helper from './node-test.js';

export const { server } = helper;
await helper.ready;
