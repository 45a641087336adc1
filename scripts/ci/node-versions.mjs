/** The Node.js versions to test with, and where `npm run nodes` installs them. */
import { fileURLToPath } from 'node:url';

export const MAJORS = [20, 22, 24, 26];

/** The npm package with this platform's Node.js binary. */
export const PACKAGE = `node-${process.platform}-${process.arch}`;

/** Outside of `node_modules`, which a clean installation removes. */
export function folderOf(major) {
  return fileURLToPath(new URL(`../../.cache/nodes/${major}`, import.meta.url));
}

export function programOf(major) {
  return `${folderOf(major)}/node_modules/${PACKAGE}/bin/node`;
}
