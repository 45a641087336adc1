/**
 * Makes a function the first thing that runs for each test in Vitest. An ordinary hook cannot be: Vitest sets up automatic
 * fixtures before it calls one, and may run a file's hooks in parallel. So this goes into the file's lists of hooks.
 */

interface Task {
  readonly result?: { readonly state: string };
}

interface Context {
  readonly task: Task;
}

interface FileHooks {
  beforeEach: ((context: Context) => unknown)[];
  /** From Vitest 4.1 on. */
  readonly aroundEach?: ((runTest: () => Promise<void>, context: Context) => Promise<void>)[];
}

/** Vitest's interface for test runners. */
export interface SuiteApi {
  getCurrentSuite(): { on(name: 'beforeAll' | 'beforeEach', hook: (given: never) => unknown): void };
  /** Vitest 0 lacks it. */
  getHooks?(file: object): FileHooks;
}

interface EachTest {
  begin(task: Task, isRunning?: () => boolean): Promise<void> | undefined;
  end(task: Task): void;
}

function beginUntilResult(tests: EachTest, { task }: Context): Promise<void> | undefined {
  return tests.begin(task, () => task.result?.state === 'run');
}

function hookInto(hooks: FileHooks, tests: EachTest): void {
  if (hooks.aroundEach !== undefined) {
    hooks.aroundEach.unshift(async (runTest, { task }) => {
      try {
        await tests.begin(task);
        await runTest();
      } finally {
        tests.end(task);
      }
    });
    return;
  }
  let begun: Promise<void> | undefined;
  const begin = (context: Context): unknown => {
    begun = beginUntilResult(tests, context);
    return begun;
  };
  // A proxy keeps the properties in which Vitest has a hook's timeouts.
  const apply = async (hook: () => unknown, self: unknown, args: unknown[]): Promise<unknown> => {
    await begun;
    return Reflect.apply(hook, self, args);
  };
  hooks.beforeEach = [begin, ...hooks.beforeEach.map((hook) => new Proxy(hook, { apply }))];
}

export function aroundVitestTests({ getCurrentSuite, getHooks }: SuiteApi, tests: EachTest): void {
  if (getHooks === undefined)
    getCurrentSuite().on('beforeEach', (context: Context) => beginUntilResult(tests, context));
  // Only by then does the file have all of its hooks.
  else getCurrentSuite().on('beforeAll', (file: object) => hookInto(getHooks(file), tests));
}
