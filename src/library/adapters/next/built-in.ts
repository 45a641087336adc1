/** All that is loaded from Next.js itself. Only its own cache knows the layout of a build, which changes with versions. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type { CacheControl, HandlerContext, NextCacheHandler, NextUseCacheHandler } from './types.js';

/** The default of `cacheMaxMemorySize`. */
const MEMORY_BYTES = 50 * 1024 ** 2;

export const isBuilding = (): boolean => process.env.NEXT_PHASE === 'phase-production-build';

function load<Module>(name: string, near = process.argv[1] ?? '.'): Module {
  const require = createRequire(resolve(near));
  return require(require.resolve(`next/dist/server/lib/${name}.js`, { paths: [resolve(near), process.cwd()] }));
}

export function builtInCacheHandler(context: HandlerContext & { readonly flushToDisk?: boolean }): NextCacheHandler {
  type Module = { default: new (context: object) => NextCacheHandler };
  const { default: FileSystemCache } = load<Module>('incremental-cache/file-system-cache', context.serverDistDir);
  return new FileSystemCache({ ...context, maxMemoryCacheSize: MEMORY_BYTES });
}

export function builtInUseCacheHandler(): NextUseCacheHandler {
  type Module = { createDefaultCacheHandler(bytes: number): NextUseCacheHandler };
  return load<Module>('cache-handlers/default').createDefaultCacheHandler(MEMORY_BYTES);
}

/** The lifetimes of the pages that this process has rendered. Older versions ignore the one that a handler returns. */
export function builtInLifetimes(near: string): Map<string, CacheControl> {
  type Module = { SharedCacheControls: { cacheControls: Map<string, CacheControl> } };
  return load<Module>('incremental-cache/shared-cache-controls.external', near).SharedCacheControls.cacheControls;
}
