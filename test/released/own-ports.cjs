/**
 * A preload for the released programs. Some listen on port 0, close that server and use its port later. By then the
 * system may have given the port to someone else, or to the same program again. Here they get ports that it never gives
 * out: each file in the folder RELEASED_PORTS is named after one. The package's own calls are left alone.
 */
const { readdirSync, unlinkSync } = require('node:fs');
const { Server } = require('node:net');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');

const { RELEASED_PORTS, RELEASED_PROGRAM } = process.env;

/** The parts of a program run at the same time. Only one of them can delete a file. */
function takePort() {
  for (const name of readdirSync(RELEASED_PORTS)) {
    try {
      unlinkSync(join(RELEASED_PORTS, name));
      return Number(name);
    } catch (error) {
      if (error.code !== 'ENOENT') throw error;
    }
  }
  throw new Error('the program needs more ports than programs.test.ts offers');
}

if (process.argv[1] === RELEASED_PROGRAM) {
  const { listen } = Server.prototype;
  Server.prototype.listen = function (port, ...rest) {
    const caller = new Error().stack.split('\n')[2];
    const isProgram = caller.includes(pathToFileURL(RELEASED_PROGRAM).href);
    return listen.call(this, port === 0 && isProgram ? takePort() : port, ...rest);
  };
}
