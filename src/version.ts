/** Version numbers. */
import { readFileSync } from 'node:fs';

const manifest = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as { version: string };

/** The newest Valkey whose scripts and files are supported. */
export const VALKEY_VERSION = '9.1.0';

/** Our own version, from the package. */
export const VERSION = manifest.version;

/** The commit of the build: its first hex digits, and `-dirty` if the sources differed. Tests run this file from src. */
export const COMMIT: string = readFileSync(new URL('../dist/commit.txt', import.meta.url), 'utf8');

export const BUILD: string = `${VERSION} (${COMMIT})`;

/** The emulated Redis version. Clients use it for feature detection. */
export const REDIS_VERSION = '7.4.0';
