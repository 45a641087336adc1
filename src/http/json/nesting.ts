/** Stack of open arrays and objects. One byte per level, since a document may be half a million levels deep. */
export class Nesting {
  #areObjects = new Uint8Array(64);
  depth = 0;

  push(isObject: boolean): void {
    if (this.depth === this.#areObjects.length) {
      const more = new Uint8Array(2 * this.depth);
      more.set(this.#areObjects);
      this.#areObjects = more;
    }
    this.#areObjects[this.depth++] = isObject ? 1 : 0;
  }

  /** Returns whether the popped container is an object. The stack must not be empty. */
  pop(): boolean {
    return this.#areObjects[--this.depth] === 1;
  }

  get isInObject(): boolean {
    return this.depth !== 0 && this.#areObjects[this.depth - 1] === 1;
  }
}
