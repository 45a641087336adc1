/** The types of what the entries load. In the package, `./testing.js` and `./next-wrapper.js` are files of the bundle. */
type Testing = typeof import('../testing/index.js');
type NextWrapper = typeof import('../adapters/next/wrapper.js');
type Actual = <T>(path: string, load: () => T) => T;
type VitestSuites = Parameters<Testing['serveVitest']>[1];
type JestHooks = Parameters<Testing['serveJest']>[0];

declare module '*/testing.js' {
  const testing: Testing;
  export default testing;
}

declare module '*/node-test.js' {
  const helper: Pick<Testing, 'server'> & { readonly ready: Promise<void> };
  export default helper;
}

declare module 'bun:test' {
  export const afterAll: JestHooks['afterAll'];
  export const afterEach: JestHooks['afterEach'];
  export const beforeAll: JestHooks['beforeAll'];
  export const beforeEach: JestHooks['beforeEach'];
}
