/** Engine settings. A direct call sets them at startup; later the `_config` command does, in request order. */
import { setLimit } from "../eviction/budget";
import { addDatabaseRule, setPolicy } from "../eviction/settings";
import { setMeasuring } from "../hot/measure";
import { MARGIN_MIN_PAGES, MARGIN_SHARE } from "../layout/budget";
import { POLICY_BY_FREQUENCY } from "../layout/policy";
import { pagesInExcess } from "../memory/grant";
import { state } from "../state";
import { ok } from "../wire/resp";
import { lastInteger, readInteger } from "./arguments";
import { argc, firstArg, nextArg } from "./context";

export { addDatabaseRule, setMeasuring };

/** The arguments of `_config` before the rules of databases. */
const FIXED_ARGUMENTS: u32 = 9;

export function configure(pages: u32, target: u32, reserve: u32, policy: u32, byFrequency: u32, protoMaxBulk: u32): void {
  const s = state();
  s.targetPages = target + s.snapshotPages;
  s.reservePages = reserve;
  s.marginPages = max(target / MARGIN_SHARE, MARGIN_MIN_PAGES);
  setPolicy(policy | (byFrequency != 0 ? POLICY_BY_FREQUENCY : 0));
  setLimit(pages);
  // Far above a lowered limit, reads still need working memory, and eviction needs pages for its queues.
  s.excessPages = pagesInExcess();
  s.protoMaxBulk = protoMaxBulk;
}

let next: usize = 0;

function wideNumber(): i64 {
  readInteger(next);
  next = nextArg(next);
  return lastInteger();
}

function number(): u32 {
  return <u32>wideNumber();
}

/**
 * `_config pages target reserve policy byFrequency protoMaxBulk`, then the arguments of `setMeasuring`, and those of any
 * number of `addDatabaseRule`.
 */
export function configCommand(): void {
  next = firstArg;
  const pages = number();
  const target = number();
  const reserve = number();
  const policy = number();
  const byFrequency = number();
  const protoMaxBulk = number();
  const largeRequest = number();
  const largeReply = number();
  setMeasuring(largeRequest, largeReply, number());
  for (let i = FIXED_ARGUMENTS; i < argc; i += 3) {
    const logical = number();
    const ownPolicy = number();
    addDatabaseRule(logical, ownPolicy, <f64>wideNumber());
  }
  configure(pages, target, reserve, policy, byFrequency, protoMaxBulk);
  ok();
}

/** `_active-expire 0|1`. */
export function activeExpireCommand(): void {
  next = firstArg;
  state().activeExpire = <u32>(number() != 0);
  ok();
}
