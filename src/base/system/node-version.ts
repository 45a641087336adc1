/** This file imports nothing, and must parse on Node 12 (cli/check-node.ts). */
const MIN_MAJOR = 26;

/** The error message for `process.versions`, or undefined if they are supported. Bun and Deno name an older Node.js. */
export function nodeComplaint(versions: Partial<Record<'node' | 'bun' | 'deno', string>>): string | undefined {
  if (versions.bun || versions.deno || Number.parseInt(String(versions.node), 10) >= MIN_MAJOR) return undefined;
  return `ringshard needs Node.js ${MIN_MAJOR} or newer, this is v${versions.node}`;
}
