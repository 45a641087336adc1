/** The program that runs this code. Bun and Deno report a Node.js version too. */
const { bun, deno } = process.versions;

export const RUNTIME: 'Node.js' | 'Bun' | 'Deno' = bun !== undefined ? 'Bun' : deno !== undefined ? 'Deno' : 'Node.js';

/** In Bun a thread keeps its memory after its end, so an idle one is better kept for the next job. */
export const ENDS_IDLE_THREADS: boolean = RUNTIME !== 'Bun';

/** Whether a socket reads into the buffer of its `onread` option. Otherwise use its 'data' events. */
export const HAS_ONREAD: boolean = RUNTIME === 'Node.js';
