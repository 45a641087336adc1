/** The engine's exports and imports for the memory budget (rings/budget.ts). */
import type { BudgetAccount } from '../../rings/budget.js';

export interface BudgetExports {
  /** Heap pages that were ever allocated in this memory. */
  residentPages(): number;
  /** A counter that rises with them, except during a JSON command. */
  pagesTouchedOutsideLoans(): number;
  /** Counts pages that the host has filled as resident. */
  touchPages(page: number, count: number): void;
  /** Average time since the shard's recent victims were last used. */
  victimIdleSeconds(): number;
  /** Without ownership: 1 if the shard has keys that a policy may evict, or garbage. */
  canFree(): number;
  /** Without ownership: 1 if deleted data has yet to be freed; the bytes in use without that and a snapshot's. */
  hasGarbage(): number;
  liveBytes(): number;
  /** Without ownership: see engine/eviction/shared-reads.ts. */
  setReplica(sharesReads: boolean, isFollower: boolean): void;
  listedReads(): number;
  areReadsUrgent(): number;
  /** Without ownership: the compressed values, how much shorter they are, and the memory of their plain copies. */
  compressedValues(): number;
  savedBytes(): number;
  plainCopyBytes(): number;
  /** Without ownership: see engine/snapshot/overdraft.ts. */
  compressesToLoad(): number;
  /** Without ownership: see engine/compression/serving.ts. */
  setBehind(isBehind: boolean): void;
  /** See engine/compression/schedule.ts. Only `compressWhileIdle` needs ownership. */
  setCompressesWhileIdle(on: boolean): void;
  hasIdleWork(): number;
  compressWhileIdle(): void;
}

interface BudgetImports {
  readonly claimPages: BudgetAccount['claim'];
  readonly reportPages: BudgetAccount['report'];
}

/** Only an engine that is configured with LIMIT_SHARED calls these, and needs an account. */
export function budgetImports(account: BudgetAccount | undefined): BudgetImports {
  if (account === undefined) return { claimPages: noAccount, reportPages: noAccount };
  return { claimPages: account.claim.bind(account), reportPages: account.report.bind(account) };
}

function noAccount(): never {
  throw new Error('this engine has no account in the memory budget');
}
