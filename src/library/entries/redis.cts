/** `ringshard/redis`: the drop-in for node-redis. */
const { wrapNodeRedis }: Testing = require('./testing.js');
const actual: Actual = require('./actual.js');

module.exports = wrapNodeRedis(() => actual('redis/dist/index.js', () => require('redis/dist/index.js')));
// This never runs. Node.js and type checkers read it to find the names that can be imported.
if (false) {
  module.exports = { ...require('redis/dist/index.js') };
}
