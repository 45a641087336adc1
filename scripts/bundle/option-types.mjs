/**
 * Spells out `ConfigOptions` in the published declarations. The source derives that type from the option table, and a
 * derived property can have no comment for an editor to show.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaultText } from '../../dist/cli/program.js';
import { OPTION_LIST, propertyOf } from '../../dist/definitions/config/options/table.js';

const DERIVED = /(?<=export type ConfigOptions = )\{[^}]*\}/;
const UNITS = new Set(['seconds', 'milliseconds', 'microseconds', 'bytes', 'percent']);

function descriptionOf(option) {
  const { summary, type, unit } = option;
  if (option.group === undefined) return 'An option of Redis that is accepted, and has no effect.';
  const sentences = [`\`${option.name}\`: ${summary}.`];
  if (type.kind === 'memory') sentences.push("In bytes, or a string such as '64mb'.");
  else if (UNITS.has(unit)) sentences.push(`In ${unit}.`);
  return [...sentences, `On the command line, the default is ${defaultText(option)}.`].join(' ');
}

function memberOf(option) {
  const member = `readonly ${JSON.stringify(propertyOf(option.name))}?: ValueOf<'${option.name}'> | string;`;
  return `    /** ${descriptionOf(option).replaceAll('*/', '*\\/')} */\n    ${member}\n`;
}

/** `types` is the folder of the published declarations. */
export function describeOptions(types) {
  const file = join(types, 'definitions/config/resolve.d.ts');
  const text = readFileSync(file, 'utf8');
  if (!DERIVED.test(text)) throw new Error(`${file} does not declare ConfigOptions`);
  writeFileSync(
    file,
    text.replace(DERIVED, () => `{\n${OPTION_LIST.map(memberOf).join('')}}`),
  );
}
