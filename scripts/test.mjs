/** `npm test`: runs the quick projects of vitest.config.ts, unless the arguments name files or projects. */
import { parseCLI, startVitest } from 'vitest/node';

const { filter, options } = parseCLI(['vitest', 'run', ...process.argv.slice(2)]);
if (filter.length === 0) options.project ??= ['quick-*'];
if (!options.help) await (await startVitest('test', filter, options)).exit();
