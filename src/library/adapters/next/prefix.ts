/** The default prefix of an application's keys and tags. */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';

/** Two applications must not share fetched data, so the prefix has the name of the application's package, if any. */
export function defaultPrefix(): string {
  // Next.js's commands take the application's folder as an argument, and otherwise run in that folder.
  const file = [...process.argv.slice(2), '.'].map((folder) => resolve(folder, 'package.json')).find(existsSync);
  const name: unknown = file && JSON.parse(readFileSync(file, 'utf8')).name;
  return name ? `next:${name}:` : 'next:';
}
