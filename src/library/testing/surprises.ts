/** Names each address whose clients were redirected although nothing shows that the test means that. */
import { entriesOf } from '../embed/variables.js';
import { type Address, addressOf, textOf } from './address.js';
import { addressesIn } from './listed-addresses.js';
import { sayOnce } from './redirect.js';

export class Surprises {
  readonly #meant = new Set([textOf(addressOf())]);
  readonly #untold = new Set<string>();
  #isHolding = false;

  mean(address: Address): void {
    this.#meant.add(textOf(address));
  }

  /** Call before the variables are replaced, which `RINGSHARD_REPLACE` may name. */
  readEnvironment(): void {
    const list = process.env.RINGSHARD_REPLACE;
    for (const address of addressesIn(list, process.env)) this.#meant.add(address);
    if (entriesOf(list).includes('*')) this.#meant.add('*');
  }

  note(address: Address): void {
    const where = textOf(address);
    if (this.#meant.has(where) || this.#untold.has(where)) return;
    this.readEnvironment();
    this.#untold.add(where);
    if (!this.#isHolding) setImmediate(() => this.#isHolding || this.tell());
  }

  /** Waits for `tell`, because an application often connects before a test calls `dropInServer`. */
  hold(): void {
    this.#isHolding = true;
  }

  tell(): void {
    this.#isHolding = false;
    for (const where of this.#untold) {
      if (this.#meant.has(where) || this.#meant.has('*')) continue;
      sayOnce(
        `${where} was replaced by an embedded server. ` +
          `To reach it, call allowRealServer('${where}'). To hide this line, list it in RINGSHARD_REPLACE.`,
      );
    }
    this.#untold.clear();
  }
}
