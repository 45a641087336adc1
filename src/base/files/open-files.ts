/** The limit on open file descriptors and their current number. Node has no API for either. */
import { readdirSync, readFileSync } from 'node:fs';

/** Undefined if unlimited or unknown. Node has already raised the limit as far as the system allows. */
export function openFilesLimit(): number | undefined {
  try {
    return limitIn(readFileSync('/proc/self/limits', 'latin1'));
  } catch {
    return process.platform === 'win32' ? undefined : reportedLimit();
  }
}

/** Extracts the soft limit from the text of /proc/self/limits. */
export function limitIn(text: string): number | undefined {
  const limit = /^Max open files\s+(\d+)/m.exec(text)?.[1];
  return limit === undefined ? undefined : Number(limit);
}

/** Fallback for systems without /proc, such as macOS. */
function reportedLimit(): number | undefined {
  const report = process.report?.getReport() as { userLimits?: { open_files?: { soft?: unknown } } } | undefined;
  const limit = Number(report?.userLimits?.open_files?.soft);
  return Number.isInteger(limit) ? limit : undefined;
}

/** The number of open descriptors, or undefined if unknown. */
export function openFiles(): number | undefined {
  try {
    return readdirSync('/dev/fd').length;
  } catch {
    return undefined;
  }
}
