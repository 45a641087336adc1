/**
 * A backup is a directory of RDB files and their manifest. The manifest is written last, so a directory without it is
 * not a backup. It is stored format.
 */
import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { basename, join } from 'node:path';
import { NewFile } from '../../../base/files/new-file.js';
import { slotOf } from '../../../base/slots.js';
import { binOf } from '../../../coordinator/partition/protocol/map.js';
import { BINS } from '../../../engine/layout/bins.js';
import { VERSION } from '../../../version.js';

const MANIFEST = 'backup.json';
const FORMAT = 1;
const CHECKSUM_BYTES = 8;

export interface BackupFile {
  readonly name: string;
  /** The CRC-64 with which it ends, in hexadecimal. It tells this file from the same of another backup. */
  readonly checksum: string;
  /** The bins that are restored from it; undefined for all. A bin that moved during the backup may be in two files. */
  readonly bins?: readonly number[] | undefined;
}

export interface Manifest {
  /** When the backup began, in ISO 8601. */
  readonly time: string;
  /** The functions are restored from the first. */
  readonly files: readonly BackupFile[];
}

export function writeManifest(directory: string, manifest: Manifest): void {
  const file = new NewFile(join(directory, MANIFEST));
  try {
    file.write(Buffer.from(`${JSON.stringify({ format: FORMAT, ringshard: VERSION, ...manifest })}\n`));
    file.finish();
  } catch (error) {
    file.abandon();
    throw error;
  }
}

/** Throws unless the directory has all files of a backup. Their content is verified when they are decoded. */
export function readManifest(directory: string): Manifest {
  const path = join(directory, MANIFEST);
  if (!existsSync(path)) {
    throw new Error(`${directory} is no complete backup: it has no ${MANIFEST}. 'ringshard import' takes an RDB file`);
  }
  const manifest = parse(readFileSync(path, 'utf8'));
  if (manifest === undefined) throw new Error(`${path} is damaged, or from a newer version of ringshard`);
  for (const { name, checksum } of manifest.files) {
    const file = join(directory, name);
    if (!existsSync(file)) throw new Error(`the backup is incomplete: ${file} is missing`);
    if (checksumOf(file) !== checksum) throw new Error(`${file} is cut off, or belongs to another backup`);
  }
  return manifest;
}

function parse(text: string): Manifest | undefined {
  try {
    const manifest: Manifest & { format: unknown } = JSON.parse(text);
    const all = Array.from({ length: BINS }, (_, bin) => bin);
    const bins = manifest.files.flatMap((file) => file.bins ?? all).sort((a, b) => a - b);
    const isValid = manifest.format === FORMAT && manifest.files.every(({ name }) => name === basename(name));
    return isValid && String(bins) === String(all) ? manifest : undefined;
  } catch {
    return undefined;
  }
}

export function checksumOf(path: string): string {
  const fd = openSync(path, 'r');
  try {
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    readSync(fd, checksum, 0, CHECKSUM_BYTES, Math.max(0, fstatSync(fd).size - CHECKSUM_BYTES));
    return checksum.reverse().toString('hex');
  } finally {
    closeSync(fd);
  }
}

/** Selects the keys that are restored from a file. Undefined for all. */
export function keyFilter({
  bins,
}: Pick<BackupFile, 'bins'>): ((database: number, key: Uint8Array) => boolean) | undefined {
  if (bins === undefined) return undefined;
  const wanted = new Set(bins);
  return (database, key) => wanted.has(binOf(database, slotOf(key)));
}
