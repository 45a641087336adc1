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

/** `depth` is the number of callers to consider, after those in this package. */
export function isClientCalling(depth: number): boolean {
  const [own = '', ...files] = stackFiles();
  const nearest = files.filter((file) => folderOf(file) !== folderOf(own)).slice(0, depth);
  return nearest.some((file) => CLIENT_FILES.some((pattern) => pattern.test(file)));
}

/** Whether a server of this package is calling, as a node does to reach its cluster. The wrappers are bundled with this file. */
export function isServerCalling(): boolean {
  const [own = '', ...files] = stackFiles();
  const caller = files.find((file) => file !== own && !file.startsWith('node:'));
  return caller !== undefined && folderOf(caller) === folderOf(own);
}
