/**
 * The users by name. Those of an ACL file stay lines of text until they are needed: a `User` is a dozen objects, and
 * thousands of new ones would make each minor garbage collection take several milliseconds.
 */
import { atOnce } from '../scheduling/slices.js';
import { ByName } from './by-name.js';
import { applyRules } from './rules.js';
import { type RuleDefaults, User } from './user.js';

/** A user whose rules are known to be valid, and short enough to apply in one step. */
export interface UserLine {
  readonly name: string;
  readonly line: string;
  readonly defaults: RuleDefaults;
}

export class UserTable {
  readonly #entries = new ByName<User | UserLine>();
  readonly #needed = new Set<User>();

  get size(): number {
    return this.#entries.size;
  }

  /** The users that `get` has returned or `set` was given. Nothing refers to the others. */
  get needed(): ReadonlySet<User> {
    return this.#needed;
  }

  has(name: string): boolean {
    return this.#entries.get(name) !== undefined;
  }

  /** Returns the same object until the user is deleted. */
  get(name: string): User | undefined {
    const entry = this.#entries.get(name);
    if (entry === undefined || entry instanceof User) return entry;
    const user = parse(entry);
    this.set(user);
    return user;
  }

  set(entry: User | UserLine): void {
    const old = this.#entries.get(entry.name);
    if (old instanceof User) this.#needed.delete(old);
    this.#entries.set(entry);
    if (entry instanceof User) this.#needed.add(entry);
  }

  /** Returns the user if it was needed. */
  delete(name: string): User | undefined {
    const entry = this.#entries.delete(name);
    return entry instanceof User && this.#needed.delete(entry) ? entry : undefined;
  }

  /** Sorted by name, for reading only: some are temporary objects. */
  *inOrder(): Generator<User, void> {
    for (const entry of this.#entries.inOrder()) yield entry instanceof User ? entry : parse(entry);
  }
}

/** `user`, the name and the rules. */
export function wordsOf(line: string): string[] {
  return line.split(/[ \t]+/);
}

function parse({ name, line, defaults }: UserLine): User {
  const user = new User(name, defaults);
  atOnce(applyRules(user, wordsOf(line).slice(2), defaults));
  return user;
}
