/**
 * A vitest reporter that appends one JSON line per event to the file CI_REPORT, so that even a killed run leaves a
 * report. outcome.mjs reads it.
 */
import { appendFileSync } from 'node:fs';
import { relative } from 'node:path';

const write = (line) => appendFileSync(process.env.CI_REPORT, `${JSON.stringify(line)}\n`);

/** Names the failures in hooks or in loading the file. */
function failedOutside(module) {
  const suites = [...module.children.allSuites()].filter((suite) => suite.errors().length > 0);
  const names = suites.map((suite) => `${suite.fullName} (outside of its tests)`);
  return module.errors().length > 0 ? ['(outside of its tests)', ...names] : names;
}

/** All errors of a file: of its tests, its hooks and its loading. */
function errorsOf(module) {
  const ofTests = [...module.children.allTests()].flatMap((test) => test.result().errors ?? []);
  return [...ofTests, ...[module, ...module.children.allSuites()].flatMap((suite) => suite.errors())];
}

const textOf = ({ name, message }) => `${name}: ${message}`;

export default class CiReporter {
  onTestRunStart(specifications) {
    write({ files: specifications.map(({ project, moduleId }) => relative(project.config.root, moduleId)) });
  }

  onTestModuleEnd(module) {
    const tests = [...module.children.allTests()].map((test) => ({ name: test.fullName, state: test.result().state }));
    const causes = errorsOf(module).map(textOf);
    write({ file: module.relativeModuleId, state: module.state(), tests, outside: failedOutside(module), causes });
  }

  onTestRunEnd(_modules, errors) {
    write({ errors: errors.map(textOf) });
  }
}
