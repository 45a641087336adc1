/** Looks up untrusted text in a plain object, ignoring inherited members such as `constructor` and `__proto__`. */
export function ownValue<T>(table: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(table, key) ? table[key] : undefined;
}
