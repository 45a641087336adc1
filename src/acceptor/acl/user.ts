/** An ACL user: login settings and selectors. The first selector holds the rules outside parentheses. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { Command } from '../../config/commands/table.js';
import { BAD_HASH, NO_SUCH_PASSWORD, type Problem } from './problems.js';
import { Selector } from './selector.js';

export const DEFAULT_USER = 'default';
const HASH = /^[0-9a-f]{64}$/;

export interface RuleDefaults {
  /** Whether a new user, or one that is reset, may use all channels (acl-pubsub-default). */
  readonly allChannels: boolean;
  /** Commands disabled for all users, regardless of rules (rename-command). */
  readonly off?: readonly Command[] | undefined;
}

export class User {
  readonly name: string;
  enabled = false;
  /** Any password is accepted. */
  noPassword = false;
  /** Stored but has no effect: RESTORE always checks its whole payload. */
  #sanitizes = true;
  /** SHA-256 hashes in hex. */
  #passwords = new Set<string>();
  readonly selectors: [Selector, ...Selector[]];

  /** Cached until the rules change. */
  #isUnrestricted: boolean | undefined;

  constructor(name: string, { allChannels, off }: RuleDefaults) {
    this.name = name;
    const root = new Selector(off);
    root.allChannels = allChannels;
    this.selectors = [root];
  }

  /** Returns a copy, optionally under another name. */
  copy(name = this.name): User {
    const copy = new User(name, { allChannels: false });
    copy.copyFrom(this);
    return copy;
  }

  /** Copies everything except the name from `other`. */
  copyFrom(other: User): void {
    this.enabled = other.enabled;
    this.noPassword = other.noPassword;
    this.#sanitizes = other.#sanitizes;
    this.#passwords = new Set(other.#passwords);
    this.#isUnrestricted = undefined;
    for (const [i, selector] of other.selectors.entries()) this.selectors[i] = selector.clone();
    this.selectors.length = other.selectors.length;
  }

  /** Whether the user may do everything, so that checks can be skipped. */
  get isUnrestricted(): boolean {
    this.#isUnrestricted ??= this.selectors.some((selector) => selector.allowsAll);
    return this.#isUnrestricted;
  }

  /** Whether one selector allows the command, and `access` to all keys under the prefixes. */
  coversPrefixes(command: Command, prefixes: readonly string[], access: number): boolean {
    return this.selectors.some(
      (selector) =>
        selector.allowsCommand(command, undefined) && prefixes.every((prefix) => selector.allowsPrefix(prefix, access)),
    );
  }

  /** Enabled and passwordless. If the default user is open, new connections need no AUTH. */
  get isOpen(): boolean {
    return this.enabled && this.noPassword;
  }

  /** Checks a password in constant time. */
  accepts(password: Uint8Array): boolean {
    const hash = Buffer.from(hashOf(password));
    let found = false;
    for (const known of this.#passwords) if (timingSafeEqual(Buffer.from(known), hash)) found = true;
    return this.enabled && (this.noPassword || found);
  }

  get passwords(): readonly string[] {
    return [...this.#passwords];
  }

  /** Applies one rule other than a parenthesized selector. */
  apply(rule: string, defaults: RuleDefaults): Problem {
    if (rule === '') return undefined;
    this.#isUnrestricted = undefined;
    if (rule.startsWith('>')) return this.#addPassword(hashOf(bytesOf(rule)));
    if (rule.startsWith('#')) return HASH.test(rule.slice(1)) ? this.#addPassword(rule.slice(1)) : BAD_HASH;
    if (rule.startsWith('<')) return this.#removePassword(hashOf(bytesOf(rule)));
    if (rule.startsWith('!')) return HASH.test(rule.slice(1)) ? this.#removePassword(rule.slice(1)) : BAD_HASH;
    switch (rule.toLowerCase()) {
      case 'on':
      case 'off':
        this.enabled = rule.toLowerCase() === 'on';
        return undefined;
      case 'sanitize-payload':
      case 'skip-sanitize-payload':
        this.#sanitizes = rule.toLowerCase() === 'sanitize-payload';
        return undefined;
      case 'nopass':
      case 'resetpass':
        this.noPassword = rule.toLowerCase() === 'nopass';
        this.#passwords.clear();
        return undefined;
      case 'clearselectors':
        this.selectors.length = 1;
        return undefined;
      case 'reset':
        this.copyFrom(new User(this.name, defaults));
        return undefined;
    }
    return this.selectors[0].apply(rule);
  }

  #addPassword(hash: string): undefined {
    this.#passwords.add(hash);
    this.noPassword = false;
  }

  #removePassword(hash: string): Problem {
    return this.#passwords.delete(hash) ? undefined : NO_SUCH_PASSWORD;
  }

  /** Added selectors start from no permissions, regardless of the defaults for new users. */
  addSelector(selector: Selector): void {
    this.#isUnrestricted = undefined;
    this.selectors.push(selector);
  }

  /** The flags shown by ACL GETUSER, such as `on` and `nopass`. */
  get flags(): readonly string[] {
    return [
      this.enabled ? 'on' : 'off',
      ...(this.noPassword ? ['nopass'] : []),
      this.#sanitizes ? 'sanitize-payload' : 'skip-sanitize-payload',
    ];
  }

  /** Returns rules that reproduce this user. */
  describe(): string {
    const [root, ...more] = this.selectors;
    return [
      ...this.flags,
      ...this.passwords.map((hash) => `#${hash}`),
      root.describe(),
      ...more.map((selector) => `(${selector.describe()})`),
    ].join(' ');
  }
}

/** The password bytes of a `>password` or `<password` rule. */
function bytesOf(rule: string): Buffer {
  return Buffer.from(rule.slice(1), 'latin1');
}

function hashOf(password: Uint8Array): string {
  return createHash('sha256').update(password).digest('hex');
}
