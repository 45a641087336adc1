/** `ringshard/register`: redirects the Redis clients of a process that has no test runner's hooks. */
const { redirectClients }: Testing = require('./testing.js');

redirectClients();
