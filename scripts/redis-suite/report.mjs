/** Accounts for each test in the output of Redis's suite, and formats the counts and the lists by reason. */

/** As in the suite, a leading slash makes a regular expression. */
function matches(pattern, name) {
  return pattern.startsWith('/') ? new RegExp(pattern.slice(1)).test(name) : pattern === name;
}

/** `tests` is the number that Redis passes, if known. Those in `broken` fail on Redis too, and are not counted. */
export function readOutcome(unit, output, { tests, skip = {}, broken = [] }) {
  // After "The End" the suite repeats its errors.
  const [text, end] = output.split(/^\s*The End/m);
  const outcome = { unit, unchanged: [], patched: [], skipped: [], failed: [] };
  for (const [, status, line] of text.matchAll(/^\[(ok|skip|err|exception|TIMEOUT)\]: ?(.*)$/gm)) {
    const [, name, patches] = /^(.*?)(?: <patched: (.*)>)?(?: \(\d+ ms\))?$/.exec(line);
    if (broken.includes(name)) continue;
    if (status === 'skip') {
      const reasons = Object.keys(skip).filter((reason) => skip[reason].some((pattern) => matches(pattern, name)));
      outcome.skipped.push({ name, reasons });
    } else if (status !== 'ok') outcome.failed.push(name);
    else if (patches === undefined) outcome.unchanged.push(name);
    else outcome.patched.push({ name, reasons: patches.split(' ') });
  }
  const seen = COLUMNS.reduce((sum, column) => sum + outcome[column].length, 0);
  if (end === undefined) outcome.failed.push('the unit did not end');
  else if (seen < tests) outcome.failed.push(`only ${seen} of ${tests} tests are accounted for`);
  return outcome;
}

const COLUMNS = ['unchanged', 'patched', 'skipped', 'failed'];
/** A unit with more patched tests for one reason gets only their number. */
const NAMES_MAX = 12;

const row = (...cells) => `| ${cells.join(' | ')} |`;
const head = (...cells) => `${row(...cells)}\n${row(...cells.map(() => '---'))}`;

export const COUNTS_HEAD = head('unit', 'passed unchanged', 'passed patched', 'skipped', 'failed');

export function countsRow(title, outcomes) {
  return row(title, ...COLUMNS.map((column) => outcomes.flatMap((outcome) => outcome[column]).length));
}

/** The tests of one column, `skipped` or `patched`, grouped by reason. */
export function listByReason(outcomes, column, reasons) {
  const lines = [];
  for (const [reason, text] of Object.entries(reasons)) {
    const items = outcomes.flatMap(({ unit, [column]: tests }) => {
      const names = tests.filter((test) => test.reasons.includes(reason)).map(({ name }) => name);
      if (column === 'patched' && names.length > NAMES_MAX) return [`  - \`${unit}\`: ${names.length} tests`];
      return [...new Set(names)].map((name) => {
        const times = names.filter((other) => other === name).length;
        return `  - \`${unit}\`: ${name}${times === 1 ? '' : ` (${times} runs)`}`;
      });
    });
    if (items.length !== 0) lines.push(`- ${text}.`, ...items);
  }
  return lines.join('\n');
}
