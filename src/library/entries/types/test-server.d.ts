import type { EmbeddedServer } from '../../../index.js';

/** The test file's server. */
export declare const server: EmbeddedServer;
