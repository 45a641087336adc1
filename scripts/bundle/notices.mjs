/** Collects the licence texts of all bundled packages. */
import { readdirSync, readFileSync } from 'node:fs';

/** Packages whose licence file is in another package of the same project. */
const TEXTS = {
  '@assemblyscript/loader': 'assemblyscript',
  '@hono/zod-openapi': 'hono',
  '@hono/zod-validator': 'hono',
};
const LICENCE = /^(licen[cs]e|copying|notice)/i;

/** `metafiles` are esbuild's metafiles for all bundles. */
export function noticesOf(metafiles) {
  // The engines contain parts of AssemblyScript's standard library.
  const folders = new Set(['node_modules/assemblyscript']);
  for (const { outputs } of metafiles) {
    for (const { inputs } of Object.values(outputs)) {
      for (const [path, { bytesInOutput }] of Object.entries(inputs)) {
        const folder = /^(?:[\w-]+:)?.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0].replace(/^[\w-]+:(\w+:)?/, '');
        if (folder !== undefined && bytesInOutput > 0) folders.add(folder);
      }
    }
  }
  const notices = [...folders].map(noticeOf).sort((a, b) => (a < b ? -1 : 1));
  return `ringshard includes code from the following packages.\n\n${[...new Set(notices)].join('\n')}`;
}

function noticeOf(folder) {
  const { name, version, license } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'));
  const place = name in TEXTS ? `node_modules/${TEXTS[name]}` : folder;
  const texts = readdirSync(place).filter((file) => LICENCE.test(file));
  if (texts.length === 0) throw new Error(`${name} has no licence text`);
  const body = texts.map((file) => readFileSync(`${place}/${file}`, 'utf8').replaceAll('\r', '').trim()).join('\n\n');
  return `${'-'.repeat(80)}\n${name} ${version} (${license})\n\n${body}\n`;
}
