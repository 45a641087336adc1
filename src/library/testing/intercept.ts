/** Wraps a function of Node.js, whose name and properties stay as they are. */

/** `replace` returns undefined to leave the call to the real function, which it can also make itself with `callReal`. */
export function intercept<Self>(
  owner: object,
  name: string,
  replace: (args: unknown[], self: Self, callReal: () => unknown) => unknown,
): void {
  const apply = (real: () => unknown, self: Self, args: unknown[]): unknown =>
    replace(args, self, () => Reflect.apply(real, self, args)) ?? Reflect.apply(real, self, args);
  Reflect.set(owner, name, new Proxy(Reflect.get(owner, name), { apply }));
}
