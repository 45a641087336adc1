/** The program that runs this code. Bun and Deno report a Node.js version too. */
const { bun, deno } = process.versions;

export const RUNTIME: 'Node.js' | 'Bun' | 'Deno' = bun !== undefined ? 'Bun' : deno !== undefined ? 'Deno' : 'Node.js';

/** In Bun a thread keeps its memory after its end, so an idle one is better kept for the next job. */
export const ENDS_IDLE_THREADS: boolean = RUNTIME !== 'Bun';

/** Whether a socket reads into the buffer of its `onread` option. Otherwise use its 'data' events. */
export const HAS_ONREAD: boolean = RUNTIME === 'Node.js';

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);

/**
 * Node.js 26.10 or later. Its handles write without a request object, its sockets can move to a thread, and its zstd
 * stream reads all frames and reports one that is cut off.
 */
export const IS_CURRENT_NODE: boolean = RUNTIME === 'Node.js' && (major > 26 || minor >= 10);
