/** Stands for the resource that a lock protects, such as a database row or a file store. */
export class Ledger {
  #highest = 0;

  /** The fence: a writer whose lock has passed to another is refused, however late it arrives. */
  write(token, text) {
    const isCurrent = token >= this.#highest;
    this.#highest = Math.max(this.#highest, token);
    console.log(`token ${token}: ${isCurrent ? 'wrote' : 'refused'} "${text}"`);
  }
}
