/** Tells by the call stack whether a Redis client is calling, whichever copy of it that is and however it was loaded. */

/** The files of ioredis, iovalkey and node-redis, also under an alias with a version and in the caches of Deno and Bun. */
const CLIENT_FILES = [
  /\/[^/]*io(redis|valkey)[^/]*\/([\d.]+\/)?built\//,
  /\/@(node-redis|redis|valkey)\/client(@[^/]*)?\//,
  /\/node_modules\/redis-?v?\d*\/index\.js$/,
];
const FRAMES_MAX = 12;

const folderOf = (file: string): string => file.slice(0, file.lastIndexOf('/') + 1);

/** The files of the running functions, from this one outwards. */
function stackFiles(): string[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  let files: string[] = [];
  Error.stackTraceLimit = FRAMES_MAX;
  Error.prepareStackTrace = (_, sites) => {
    files = sites.flatMap((site) => site.getFileName()?.replaceAll('\\', '/') || []);
  };
  // Reading the stack formats it.
  Reflect.get(new Error(), 'stack');
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return files;
}

/** The files of the functions that have called into this package, and the package's folder. */
function callers(): [files: string[], own: string] {
  const files = stackFiles();
  const own = folderOf(files[0] ?? '');
  return [files.slice(files.findIndex((file) => folderOf(file) !== own)), own];
}

/** `depth` is the number of callers to consider. */
export function isClientCalling(depth: number): boolean {
  const nearest = callers()[0].slice(0, depth);
  return nearest.some((file) => CLIENT_FILES.some((pattern) => pattern.test(file)));
}

/** Whether this package has called the function of Node.js that is calling, as a node does to reach its cluster. */
export function isServerCalling(): boolean {
  const [files, own] = callers();
  return folderOf(files.find((file) => !file.startsWith('node:')) ?? '') === own;
}
