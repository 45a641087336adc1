/** Builds the Worker arguments for running a source string. */

/** Node ignores `--import` in `eval` workers. It honours it in data: URL workers, which start slightly slower. */
const isPreloaded = [...process.execArgv, process.env.NODE_OPTIONS].some((words) => words?.includes('--import'));

export function threadOf(text, options) {
  if (!isPreloaded) return [text, { ...options, eval: true }];
  return [new URL(`data:text/javascript,${encodeURIComponent(text)}`), options];
}
