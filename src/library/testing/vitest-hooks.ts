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
  getCurrentSuite(): { on(name: 'beforeAll', hook: (file: object) => unknown): void };
  getHooks(file: object): FileHooks;
}

interface EachTest {
  begin(task: Task, isRunning?: () => boolean): Promise<void> | undefined;
  end(task: Task): void;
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
  const begin = ({ task }: Context): unknown => {
    begun = tests.begin(task, () => task.result?.state === 'run');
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
  // Only by then does the file have all of its hooks.
  getCurrentSuite().on('beforeAll', (file) => hookInto(getHooks(file), tests));
}
