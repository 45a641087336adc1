/** The addresses that `RINGSHARD_KEEP` and `RINGSHARD_REPLACE` name, directly or through the variables that they list. */
import { entriesOf } from '../embed/variables.js';
import { addressOf, textOf } from './address.js';

const VARIABLE = /^[a-z_]\w*$/i;
const HOST_SUFFIX = /HOST(NAME)?$/;

function addressIn(entry: string, environment: NodeJS.ProcessEnv): string | undefined {
  const value = VARIABLE.test(entry) ? environment[entry] : entry;
  if (!value) return undefined;
  if (value !== entry && HOST_SUFFIX.test(entry))
    return textOf(addressOf({ host: value, port: environment[entry.replace(HOST_SUFFIX, 'PORT')] }));
  // A variable may also hold a port or a password.
  const isAddress = value === entry ? entry !== '*' : /^\/|:/.test(value);
  return isAddress && URL.canParse(value.includes('://') ? value : `redis://${value}`)
    ? textOf(addressOf(value))
    : undefined;
}

export function addressesIn(list: string | undefined, environment: NodeJS.ProcessEnv): string[] {
  return entriesOf(list).flatMap((entry) => addressIn(entry, environment) ?? []);
}
