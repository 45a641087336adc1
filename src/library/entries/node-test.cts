/** `ringshard/node-test`: the set-up module for node:test. */
const { server, serveNodeTest }: Testing = require('./testing.js');

exports.server = server;
exports.ready = serveNodeTest(require('node:test'));
