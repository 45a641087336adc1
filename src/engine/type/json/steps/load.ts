/** Checks a long record, or converts a long field, in steps. */
import { Conversion } from "../../../module/conversion";
import { setTreeFailed } from "../../../tree/change";
import { isValidJsonRecord } from "../load/check";
import { convertJsonField } from "../load/convert";
import { beginLoan, endLoan } from "../loan";
import { Coroutine, freeCoroutine, newCoroutine, stepCoroutine } from "./coroutine";

let isValid: bool = false;

/** Sets `repeats` until it is done. Returns what the hooks do (module/hooks.ts). */
export function loadSome(conversion: Conversion, converts: bool): bool {
  if (conversion.work == 0) conversion.work = changetype<usize>(newCoroutine());
  if (conversion.work == 0) {
    setTreeFailed(true);
    return false;
  }
  const coroutine = changetype<Coroutine>(conversion.work);
  conversion.repeats = !stepCoroutine(coroutine, body, changetype<usize>(conversion), <usize>converts);
  if (conversion.repeats) return true;
  endLoading(conversion);
  return isValid;
}

function body(address: usize, converts: usize, _: usize): void {
  const conversion = changetype<Conversion>(address);
  beginLoan(false);
  isValid = converts ? convertJsonField(conversion) : isValidJsonRecord(conversion.records);
  endLoan();
}

export function endLoading(conversion: Conversion): void {
  freeCoroutine(conversion.work);
  conversion.work = 0;
}
