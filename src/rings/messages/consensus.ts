/**
 * The messages that the main thread and the consensus thread post to each other. Entries and committed batches go
 * through rings instead (proposal.ts, commit.ts).
 */
export type * from './consensus-status.js';
export type * from './from-consensus.js';
export type { Genesis } from './genesis.js';
export * from './to-consensus.js';
