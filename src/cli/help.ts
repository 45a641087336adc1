/** Builds an option's --help text from the option table. */
import { defaultOf, formatMemory, type NamedOption, thisMachine } from '../config/index.js';

/** Cached: detection reads cgroup files, and there are hundreds of options. */
const MACHINE = thisMachine();

/** `--port <port>` */
export function flagsOf({ name, type, unit }: NamedOption): string {
  const plainNumber = type.kind === 'integer' && unit !== undefined;
  return `--${name} ${plainNumber ? `<${unit}>` : type.placeholder}`;
}

/** `TCP port to listen on (default: 6379)` */
export function descriptionOf(option: NamedOption): string {
  return `${option.summary} (default: ${defaultText(option)})`;
}

export function defaultText(option: NamedOption): string {
  if (option.defaultText !== undefined) return option.defaultText;
  const value = defaultOf(option, MACHINE, { shards: 1, maxmemory: 0 });
  if (option.type.kind === 'memory') return formatMemory(value as number);
  // For a multi-line value, show only the first line.
  return (option.type.kind === 'output-limits' ? option.type.lines(value)[0] : option.type.format(value)) || 'none';
}
