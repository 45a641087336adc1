#!/usr/bin/env node
/**
 * The entry point of `ringshard`. Checks the Node version before loading anything else, then runs cli/run.ts. The
 * server is built in lifecycle/server.ts; requests enter at acceptor/sockets/tcp.ts and http/service.ts.
 */
import './cli/check-node.js';

// No top-level `await`: old Node versions cannot parse it.
void import('./cli/run.js').then(({ run }) => run(process.argv.slice(2)));
