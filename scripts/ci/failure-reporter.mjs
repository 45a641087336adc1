/** A vitest reporter that prints each failure at once. The default one prints them last, so a run that is cut off loses them. */
export default class FailureReporter {
  onTestCaseResult(test) {
    const { state, errors } = test.result();
    if (state !== 'failed') return;
    const lines = errors.map(({ stack, message }) => stack ?? message);
    console.log([`failed: ${test.module.relativeModuleId} > ${test.fullName}`, ...lines].join('\n'));
  }
}
