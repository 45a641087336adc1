/**
 * Loads a file of the bundle outside a sandbox such as Jest's, which replaces `process` and node:module. Returns undefined
 * without a sandbox, and within a program's own bundle. The bundler pastes this function's text, so it uses no other name
 * of this file.
 */
export function requireOutside(folder: string | false, file: string): unknown {
  const vm = process.getBuiltinModule('node:vm');
  if ((vm.runInThisContext as unknown) instanceof Function || !/dist[\\/]lib$/.test(`${folder}`)) return undefined;
  const outer: NodeJS.Process = vm.runInThisContext('process');
  return outer.getBuiltinModule('node:module').createRequire(`${folder}/`)(file);
}
