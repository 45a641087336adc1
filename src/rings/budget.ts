/**
 * The ledger by which several shards without a log share `maxmemory`. It lies in the acceptor's control words and
 * counts pages. Whoever runs a shard's engine keeps that shard's account (engine/memory/grant.ts).
 *
 * A shard cannot wait for another in the middle of a command. So when the budget is spent and another shard should be
 * the one to evict, it overdraws. The other shard is woken, and frees pages until the budget is met again.
 *
 * Only the total must be exact. Other shards' accounts are read without Atomics: an old value costs a worse choice.
 */
import { evictionRank, RANK_TOLERANCE } from '../base/eviction-rank.js';
import { BUDGET_GIVE, BUDGET_MET, BUDGET_STUCK, BUDGET_WAIT } from '../engine/layout/budget.js';
import { LEDGER } from '../engine/layout/control.js';
import { CONTROL, MIB, PAGE } from '../engine/layout/memory.js';
import { Doorbell } from './doorbell.js';

// Word indexes in the ledger.
const LIMIT = 0;
const SHARDS = 1;
const TOTAL = 2;
/** 1 + the shard that overdrew last; 0 if none did since the budget was met. */
const DEBTOR = 3;
const BELL = 4;
/** A word per shard, 1 if it should free pages. Threads poll it, so it is apart from the words that change often. */
const ASKED = 16;
const SHARDS_MAX = 64;
const ACCOUNTS = ASKED + SHARDS_MAX;

// Word indexes in an account.
const HELD = 0;
/** Pages that the shard can free without evicting. */
const LOOSE = 1;
const HAS_VICTIMS = 2;
/** When its recent victims were last used, in seconds modulo 2^32. */
const USED_AT = 3;
const ACCOUNT_WORDS = 4;

/** From a debt of 1/DEBT_SHARE of the budget (at least DEBT_MIN), a shard above an even share evicts its own keys. */
const DEBT_SHARE = 8;
const DEBT_MIN = (8 * MIB) / PAGE;
/** A size or rank of this part of another counts as equal to it. */
const NEARLY = 15 / 16;

function ledgerIn({ buffer }: WebAssembly.Memory): Int32Array {
  return new Int32Array(buffer, CONTROL + LEDGER, ACCOUNTS + SHARDS_MAX * ACCOUNT_WORDS);
}

/** Sets the budget, for all shards at the same moment. */
export function setBudget(acceptor: WebAssembly.Memory, pages: number, shards: number): void {
  const words = ledgerIn(acceptor);
  Atomics.store(words, SHARDS, shards);
  Atomics.store(words, LIMIT, pages);
}

/** Calls `wake` for shards that should free pages: they cannot reach each other's doorbells. Returns how to stop. */
export function watchBudget(acceptor: WebAssembly.Memory, wake: (shard: number) => void): () => void {
  const words = ledgerIn(acceptor);
  const bell = new Doorbell(words, BELL * 4);
  let isStopped = false;
  const listen = () => {
    if (isStopped) return;
    bell.announce();
    for (let shard = 0; shard < SHARDS_MAX; shard++) if (Atomics.load(words, ASKED + shard) !== 0) wake(shard);
    bell.waitAsync(listen);
  };
  listen();
  return () => {
    isStopped = true;
    bell.ring();
  };
}

/** One shard's access to the ledger. `usedAt` and `now` are seconds modulo 2^32. */
export class BudgetAccount {
  readonly #shard: number;
  #words!: Int32Array;
  #bell!: Doorbell;

  constructor(acceptor: WebAssembly.Memory, shard: number) {
    this.#shard = shard;
    this.use(acceptor);
  }

  /** Attaches to the acceptor's memory. After a move, the new memory has the ledger of the old one. */
  use(acceptor: WebAssembly.Memory): void {
    this.#words = ledgerIn(acceptor);
    this.#bell = new Doorbell(this.#words, BELL * 4);
  }

  /** Whether the shard should free pages. */
  get isAsked(): boolean {
    return Atomics.load(this.#words, ASKED + this.#shard) !== 0;
  }

  /** Whether the shards together hold more than the budget. */
  get isOverdrawn(): boolean {
    return Atomics.load(this.#words, TOTAL) > Atomics.load(this.#words, LIMIT);
  }

  /**
   * Raises the shard's holding to `pages`, for a run of `count`; with 0 it never overdraws. False: it must make space by
   * itself.
   */
  claim(pages: number, count: number, usedAt: number, now: number): boolean {
    const words = this.#words;
    const more = pages - this.#get(this.#shard, HELD);
    this.#set(USED_AT, usedAt);
    for (;;) {
      const total = Atomics.load(words, TOTAL);
      const debt = total + more - (words[LIMIT] as number);
      if (debt > 0 && (count === 0 || !this.#mayOverdraw(debt, more, count, now))) return false;
      if (Atomics.compareExchange(words, TOTAL, total, total + more) !== total) continue;
      this.#set(HELD, pages);
      if (debt > 0) words[DEBTOR] = this.#shard + 1;
      return true;
    }
  }

  /** Records what the shard holds and could free, and calls in any debt. Returns BUDGET_... */
  report(pages: number, loose: number, hasVictims: number, usedAt: number, now: number): number {
    const words = this.#words;
    const more = pages - this.#get(this.#shard, HELD);
    this.#set(HELD, pages);
    this.#set(LOOSE, loose);
    this.#set(HAS_VICTIMS, hasVictims);
    this.#set(USED_AT, usedAt);
    const isOver = Atomics.add(words, TOTAL, more) + more > Atomics.load(words, LIMIT);
    if (!isOver) words[DEBTOR] = 0;
    const answer = isOver ? this.#askDonors(now) : BUDGET_MET;
    // This may erase a request that has just arrived. The next report of any shard repeats it.
    if (answer !== BUDGET_GIVE && this.isAsked) Atomics.store(words, ASKED + this.#shard, 0);
    return answer;
  }

  /** `debt` includes the `more` pages that are claimed. */
  #mayOverdraw(debt: number, more: number, count: number, now: number): boolean {
    const shards = this.#words[SHARDS] as number;
    const limit = this.#words[LIMIT] as number;
    const held = this.#get(this.#shard, HELD);
    const isSmall = held < (limit / shards) * NEARLY;
    let loose = 0;
    let freeable = 0;
    let top = 0;
    for (let shard = 0; shard < shards; shard++) {
      if (shard === this.#shard) continue;
      const rank = this.#rank(shard, now);
      loose += this.#get(shard, LOOSE);
      freeable += this.#get(shard, rank === 0 ? LOOSE : HELD);
      top = Math.max(top, rank);
    }
    if (debt <= loose) return true;
    if (debt > freeable) return false;
    const own = this.#rank(this.#shard, now);
    if (own !== 0 && !isSmall && debt - more > Math.max(limit / DEBT_SHARE, DEBT_MIN)) return false;
    // A value that would displace most of this shard's keys is paid for by the others.
    return count > held / 2 || top > own * (isSmall ? 1 : RANK_TOLERANCE);
  }

  /** Donors are the shards with loose pages, or else those of the highest rank. Returns BUDGET_... */
  #askDonors(now: number): number {
    const words = this.#words;
    const shards = words[SHARDS] as number;
    // The debtor comes last, or it might evict the very value that it overdrew for.
    const debtor = (words[DEBTOR] as number) - 1;
    let anyLoose = false;
    let top = 0;
    for (let shard = 0; shard < shards; shard++) {
      anyLoose ||= this.#get(shard, LOOSE) !== 0;
      if (shard !== debtor) top = Math.max(top, this.#rank(shard, now));
    }
    let answer = BUDGET_STUCK;
    for (let shard = 0; shard < shards; shard++) {
      const rank = shard === debtor && top !== 0 ? 0 : this.#rank(shard, now);
      if (!(anyLoose ? this.#get(shard, LOOSE) !== 0 : rank > top * NEARLY)) continue;
      if (answer !== BUDGET_GIVE) answer = shard === this.#shard ? BUDGET_GIVE : BUDGET_WAIT;
      if (Atomics.exchange(words, ASKED + shard, 1) === 0) this.#bell.ring();
    }
    return answer;
  }

  /** 0 for a shard that cannot evict. */
  #rank(shard: number, now: number): number {
    if (this.#get(shard, HAS_VICTIMS) === 0) return 0;
    const evenShare = (this.#words[LIMIT] as number) / (this.#words[SHARDS] as number);
    return evictionRank(this.#get(shard, HELD), evenShare, (now - this.#get(shard, USED_AT)) | 0);
  }

  #get(shard: number, field: number): number {
    return this.#words[ACCOUNTS + shard * ACCOUNT_WORDS + field] as number;
  }

  /** Skips an unchanged value, because a write takes the cache line from the other threads. */
  #set(field: number, value: number): void {
    if (this.#get(this.#shard, field) !== value) this.#words[ACCOUNTS + this.#shard * ACCOUNT_WORDS + field] = value;
  }
}
