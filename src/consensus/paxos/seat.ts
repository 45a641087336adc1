/** A node's durable state other than registers: who it is, the configuration, and the floor under forgotten keys. */
import { type Configuration, NO_CONFIGURATION } from './configuration.js';
import type { Store } from './ports.js';

/** A stored format, as JSON. */
interface State {
  readonly store: number;
  readonly floor: number;
  readonly configuration: Configuration;
}

export class Seat {
  readonly node: string;
  readonly #store: Store;
  #state: State;
  /** 0 while this node is no member. */
  number: number;
  /** The store's change that wrote the configuration. No answer may leave before that is durable. */
  writtenAt = 0;

  constructor(node: string, store: Store, random: () => number) {
    this.node = node;
    this.#store = store;
    const isNew = store.state === '';
    this.#state = isNew
      ? { store: 1 + Math.floor(random() * 2 ** 48), floor: 0, configuration: NO_CONFIGURATION }
      : JSON.parse(store.state);
    this.number = this.#numberIn(this.configuration);
    if (isNew) this.#saveConfiguration(NO_CONFIGURATION);
  }

  /** See Member. */
  get store(): number {
    return this.#state.store;
  }

  get configuration(): Configuration {
    return this.#state.configuration;
  }

  /** A key without a register counts as having promised this ballot, so nothing older than its tombstone comes back. */
  get floor(): number {
    return this.#state.floor;
  }

  raiseFloor(floor: number): void {
    if (floor > this.floor) this.#save({ ...this.#state, floor });
  }

  adopt(configuration: Configuration): void {
    const number = this.#numberIn(configuration);
    const hasLeft = this.number !== 0 && number !== this.number;
    // Tombstones go without asking former members, whose old values must therefore never return. The old seat is given
    // up before its registers, and the new one taken after, so that no crash leaves a seat with the wrong registers.
    if (hasLeft) this.#saveConfiguration({ ...NO_CONFIGURATION, epoch: configuration.epoch - 1 });
    if (number !== this.number) this.#store.clear();
    this.number = number;
    this.#saveConfiguration(configuration);
  }

  #numberIn({ members }: Configuration): number {
    return members.find(({ node, store }) => node === this.node && store === this.store)?.seat ?? 0;
  }

  #saveConfiguration(configuration: Configuration): void {
    this.#save({ ...this.#state, configuration });
    this.writtenAt = this.#store.written;
  }

  #save(state: State): void {
    this.#state = state;
    this.#store.setState(JSON.stringify(state));
  }
}
