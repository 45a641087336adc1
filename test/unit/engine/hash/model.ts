/** A plain model of hashes with expiring fields. Each method returns the command's reply in RESP2. */

interface Field {
  value: string;
  expiry: number;
}

interface Hash {
  fields: Map<string, Field>;
  expiry: number;
}

export const integer = (n: number): string => `:${n}\r\n`;
const array = (replies: readonly string[]): string => `*${replies.length}\r\n${replies.join('')}`;
const bulk = (text?: string): string => (text === undefined ? '$-1\r\n' : `$${text.length}\r\n${text}\r\n`);

export class HashModel {
  readonly #hashes = new Map<string, Hash>();
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** The live part of a hash. A missing key has no fields. */
  open(key: string): Hash {
    const hash = this.#hashes.get(key);
    for (const [name, { expiry }] of hash?.fields ?? []) if (expiry <= this.#now()) hash?.fields.delete(name);
    if (hash !== undefined && hash.fields.size !== 0 && hash.expiry > this.#now()) return hash;
    const empty: Hash = { fields: new Map(), expiry: Infinity };
    this.#hashes.set(key, empty);
    return empty;
  }

  /** Without `expiry`, fields keep theirs. Replies with the number of new fields. */
  set(key: string, names: readonly string[], value: string, expiry?: number): string {
    const { fields } = this.open(key);
    const before = fields.size;
    for (const name of names) fields.set(name, { value, expiry: expiry ?? fields.get(name)?.expiry ?? Infinity });
    return integer(fields.size - before);
  }

  /** An array with `missing`, or the result of `visit`, for each name. `visit` may change the field. */
  each(key: string, names: readonly string[], missing: string, visit: (field: Field) => string): string {
    const { fields } = this.open(key);
    return array(
      names.map((name) => {
        const field = fields.get(name);
        return field === undefined || field.expiry <= this.#now() ? missing : visit(field);
      }),
    );
  }

  getAndExpire(key: string, names: readonly string[], expiry?: number): string {
    return this.each(key, names, bulk(), (field) => {
      field.expiry = expiry ?? field.expiry;
      return bulk(field.value);
    });
  }

  expire(key: string, names: readonly string[], expiry: number, condition = ''): string {
    return this.each(key, names, integer(-2), (field) => {
      const old = field.expiry;
      const isMet = { NX: old === Infinity, XX: old !== Infinity, GT: expiry > old, LT: expiry < old }[condition];
      if (isMet === false) return integer(0);
      field.expiry = expiry;
      return integer(expiry <= this.#now() ? 2 : old === Infinity && expiry === Infinity ? -1 : 1);
    });
  }

  copy(from: string, to: string): string {
    const hash = this.open(from);
    if (hash.fields.size !== 0) this.#hashes.set(to, structuredClone(hash));
    return integer(Math.min(hash.fields.size, 1));
  }
}
