/**
 * Spells out `ConfigOptions` in the published declarations. The source derives that type from the option table, and a
 * derived property can have no comment for an editor to show.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaultText } from '../../dist/cli/program.js';
import { OPTION_LIST, propertyOf } from '../../dist/config/options/table.js';
import { DEFAULTS } from '../../dist/library/embed/start-node.js';

/** The defaults of `createServer` that are not those of the table. */
const OWN_DEFAULTS = { ...DEFAULTS, loglevel: 'nothing, unless onLog or logfile is set', upstashToken: 'a random one' };
const DERIVED = /(?<=export type ConfigOptions = )\{[^}]*\}/;
const UNITS = new Set(['seconds', 'milliseconds', 'microseconds', 'bytes', 'percent']);

function descriptionOf(option) {
  const { summary, type, unit } = option;
  if (option.group === undefined) return 'No effect. It is accepted because Redis has it.';
  const sentences = [`\`${option.name}\`: ${summary}.`];
  if (type.kind === 'memory') sentences.push("In bytes, or a string such as '64mb'.");
  else if (UNITS.has(unit)) sentences.push(`In ${unit}.`);
  return [...sentences, `Default: ${OWN_DEFAULTS[propertyOf(option.name)] ?? defaultText(option)}.`].join(' ');
}

function memberOf(option) {
  const member = `readonly ${JSON.stringify(propertyOf(option.name))}?: ValueOf<'${option.name}'> | string;`;
  return `    /** ${descriptionOf(option).replaceAll('*/', '*\\/')} */\n    ${member}\n`;
}

/** `types` is the folder of the published declarations. */
export function describeOptions(types) {
  const file = join(types, 'config/resolve.d.ts');
  const text = readFileSync(file, 'utf8');
  if (!DERIVED.test(text)) throw new Error(`${file} does not declare ConfigOptions`);
  writeFileSync(
    file,
    text.replace(DERIVED, () => `{\n${OPTION_LIST.map(memberOf).join('')}}`),
  );
}
