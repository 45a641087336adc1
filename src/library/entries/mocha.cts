/** `ringshard/mocha`: the set-up module for Mocha. */
const { server, serveMocha }: Testing = require('./testing.js');

exports.server = server;
exports.mochaHooks = serveMocha();
