/**
 * The format of the proposal ring (acceptor to consensus thread).
 *
 *   record   u32 size, with header, a multiple of 8 | u32 kind (PROPOSAL_...) | u32 bytes of the body | u32 number
 *            body
 *
 *   PROPOSAL_ENTRY   an entry's data (log-entry.ts) with only its kind and payload filled in
 *   PROPOSAL_LARGE   no body: the data was posted earlier, as the `large` message of that number (to-consensus.ts)
 *   PROPOSAL_READ    no body: asks when the reads of that number may run
 *   PROPOSAL_STRICT  the same, and they must also see the entries that the leader has not committed yet
 *
 * Entries and reads are numbered separately.
 */
export const PROPOSAL_SIZE = 0;
export const PROPOSAL_KIND = 4;
export const PROPOSAL_BYTES = 8;
export const PROPOSAL_NUMBER = 12;
export const PROPOSAL_HEADER = 16;

export const PROPOSAL_ENTRY = 1;
export const PROPOSAL_LARGE = 2;
export const PROPOSAL_READ = 3;
export const PROPOSAL_STRICT = 4;

/** No read waits for a commit that has taken this long, as during a long script or while a disk hangs. */
export const COMMIT_STALLED_MS = 500;
