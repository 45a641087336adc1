/** `ringshard/ioredis-mock`: the drop-in for ioredis-mock. */
const { wrapIoredisAsMock }: Testing = require('./testing.js');
const actual: Actual = require('./actual.js');

module.exports = wrapIoredisAsMock(() => actual('ioredis/built/index.js', () => require('ioredis/built/index.js')));
// This never runs. Node.js and type checkers read it to find the names that can be imported.
if (false) {
  module.exports = { ...require('ioredis/built/index.js') };
  module.exports.default = module.exports;
}
