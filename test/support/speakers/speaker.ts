/** A common client interface for all protocols, so that tests can access one key through several of them. */

export interface Speaker {
  readonly name: string;
  /** Longest value that fits a request. */
  readonly mostBytes: number;
  /** Values are latin1 strings. */
  write(key: string, value: string, seconds?: number): Promise<void>;
  read(key: string): Promise<string | undefined>;
  append(key: string, value: string): Promise<void>;
  /** Returns the new number. */
  add(key: string, by: number): Promise<number>;
  /** Returns whether the key existed. */
  remove(key: string): Promise<boolean>;
  expire(key: string, seconds: number): Promise<void>;
  /** Set if the protocol has client flags. */
  readonly flags?: Flags;
  /** Set if the protocol has compare-and-set. */
  readonly conditions?: Conditions;
  close(): void;
}

interface Flags {
  write(key: string, value: string, flags: number): Promise<void>;
  read(key: string): Promise<number>;
}

interface Conditions {
  /** CAS id or entity tag. */
  tokenOf(key: string): Promise<string>;
  /** Writes if the token still matches, and returns whether it did. */
  writeIf(key: string, value: string, token: string): Promise<boolean>;
}

/** Returns the pattern's first capture group. Throws if the reply does not match. */
export function part(reply: string, pattern: RegExp): string {
  const found = pattern.exec(reply)?.[1];
  if (found === undefined) throw new Error(`not ${pattern}: ${reply.slice(0, 200)}`);
  return found;
}

export function mustBe(reply: unknown, expected: unknown): void {
  if (reply !== expected) throw new Error(`not ${String(expected)}: ${String(reply).slice(0, 200)}`);
}
