/**
 * Checks that a history of appends and reads is serializable, by the list-append method of Kingsbury and Alvaro's Elle. Each
 * write appends a token of its own to a string, so the final values give each key's order of versions, and a length names
 * one version. A cycle among the resulting dependencies means that no serial order explains the replies.
 */
const TOKEN_BYTES = 8;

export interface Access {
  readonly key: string;
  /** Undefined for a read. */
  readonly token?: string | undefined;
  /** The value's length that the reply has shown, if there is a reply. */
  length?: number | undefined;
}

export interface Unit {
  readonly name: string;
  readonly accesses: readonly Access[];
  /** An `unknown` one may have done any of its writes, each at any time. A `refused` one has done none. */
  outcome: 'done' | 'unknown' | 'refused';
}

export const tokenOf = (number: number): string => `${number.toString(36).padStart(TOKEN_BYTES - 1, '.')} `;

/** The writer of each version of each key, from the first on. Throws if a write is lost, repeated or was refused. */
function writersOf(history: readonly Unit[], values: ReadonlyMap<string, string>): Map<string, Unit[]> {
  const writes = history.flatMap((unit) => unit.accesses.flatMap((access) => (access.token ? { unit, access } : [])));
  const open = new Map(writes.map((write) => [`${write.access.key} ${write.access.token}`, write]));
  const writerOf = (key: string, token: string, end: number): Unit => {
    const write = open.get(`${key} ${token}`);
    if (write === undefined) throw new Error(`${token}was written to ${key} twice, or by nobody`);
    const { unit, access } = write;
    if (unit.outcome === 'refused') throw new Error(`${describe(unit)} has written to ${key}`);
    if (unit.outcome === 'done' && access.length !== end) throw new Error(`${describe(unit)} is at ${end} of ${key}`);
    open.delete(`${key} ${token}`);
    return unit.outcome === 'done' ? unit : { ...unit, accesses: [access] };
  };
  const writers = new Map<string, Unit[]>();
  for (const [key, value] of values) {
    const ends = Array.from({ length: Math.ceil(value.length / TOKEN_BYTES) }, (_, i) => (i + 1) * TOKEN_BYTES);
    writers.set(
      key,
      ends.map((end) => writerOf(key, value.slice(end - TOKEN_BYTES, end), end)),
    );
  }
  const lost = [...open.values()].find(({ unit }) => unit.outcome === 'done');
  if (lost !== undefined) throw new Error(`${describe(lost.unit)} has lost its write to ${lost.access.key}`);
  return writers;
}

function describe({ name, accesses, outcome }: Unit): string {
  const steps = accesses.map(({ key, token, length }) => `${token ? 'append' : 'read'} ${key} at ${length}`);
  return `${name} (${outcome}: ${steps.join(', ')})`;
}

/** For each unit, those that must come after it. */
function dependenciesOf(history: readonly Unit[], writers: ReadonlyMap<string, Unit[]>): Map<Unit, Set<Unit>> {
  const later = new Map<Unit, Set<Unit>>();
  const order = (first: Unit | undefined, second: Unit | undefined): void => {
    if (first !== undefined && second !== undefined && first !== second)
      later.set(first, (later.get(first) ?? new Set()).add(second));
  };
  for (const units of writers.values()) for (const [i, unit] of units.entries()) order(units[i - 1], unit);
  for (const unit of history.filter(({ outcome }) => outcome === 'done')) {
    for (const { key, length } of unit.accesses.filter(({ token }) => token === undefined)) {
      const [units = [], version] = [writers.get(key), (length as number) / TOKEN_BYTES];
      if (!Number.isInteger(version) || version > units.length)
        throw new Error(`${describe(unit)} has read no version`);
      order(units[version - 1], unit);
      order(unit, units[version]);
    }
  }
  return later;
}

/** Throws an error that names a cycle, or a write that is missing or should be. `values` are those after the history. */
export function checkSerializable(history: readonly Unit[], values: ReadonlyMap<string, string>): void {
  const later = dependenciesOf(history, writersOf(history, values));
  const finished = new Set<Unit>();
  for (const start of later.keys()) {
    const path = new Map<Unit, Iterator<Unit>>();
    const stack: Unit[] = [];
    const enter = (unit: Unit): void => {
      if (path.has(unit))
        throw new Error(`a cycle:\n${stack.slice(stack.indexOf(unit)).slice(0, 12).map(describe).join('\n')}`);
      if (finished.has(unit)) return;
      path.set(unit, (later.get(unit) ?? new Set()).values());
      stack.push(unit);
    };
    for (enter(start); stack.length !== 0;) {
      const unit = stack.at(-1) as Unit;
      const next = (path.get(unit) as Iterator<Unit>).next();
      if (next.done !== true) enter(next.value);
      else {
        finished.add(stack.pop() as Unit);
        path.delete(unit);
      }
    }
  }
}
