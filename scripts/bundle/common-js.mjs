/**
 * Converts esbuild's ES module output to CommonJS, which Jest needs and both `require` and `import` can load. esbuild
 * emits CommonJS only without code splitting, and every start would then have to read the whole bundle.
 */
import { init, parse } from 'es-module-lexer';
import { requireOf } from './unsandboxed.mjs';

await init();

const START_OWN_TIME = 'init_own_time';

/** A placeholder that esbuild leaves alone. It becomes a `require` of a file in the bundle's folder. */
export function requireLater(name) {
  return `REQUIRE_LATER(${JSON.stringify(`./${name}`)})`;
}

export function toCommonJs(source) {
  const [imports, exports] = parse(source);
  const pieces = [];
  let from = 0;
  const replace = (start, end, text) => {
    pieces.push(source.slice(from, start), text);
    from = end;
  };
  for (const { type, importStart, importEnd, start, specifier } of imports) {
    if (type === 'static') replace(importStart, importEnd, statementOf(source.slice(importStart, start), specifier));
    else replace(importStart, importEnd, `Promise.resolve().then(() => ${loadOf(specifier)})`);
  }
  const end = exports.length === 0 ? source.length : source.lastIndexOf('export {');
  // The lexer does not give the local name of an export that has been imported.
  const aliases = new Map([...source.slice(end).matchAll(/([\w$]+) as ([\w$]+)/g)].map(([, own, name]) => [name, own]));
  const names = exports.map(({ name }) => `  ${name}: ${aliases.get(name) ?? name}`);
  // esbuild runs an injected module at its first use, but CommonJS exports the values that its variables have here.
  const start = exports.some(({ name }) => name === START_OWN_TIME) ? `${START_OWN_TIME}();\n` : '';
  pieces.push(source.slice(from, end), start, `module.exports = {\n${names.join(',\n')}\n};\n`);
  // Node detects a CommonJS module's named exports by this pattern.
  const named = exports.map(({ name }) => name).filter((name) => name !== 'default');
  if (named.length > 0) pieces.push(`0 && (module.exports = { ${named.join(', ')} });\n`);
  return `"use strict";\n${pieces.join('').replaceAll('REQUIRE_LATER(', 'require(')}`;
}

/** `beginning` is the statement from `import` through the opening quote. */
function statementOf(beginning, name) {
  const bound = beginning.replace(/^import\s*/, '').replace(/\s*from\s*['"]$/, '');
  if (/^['"]?$/.test(bound)) return loadOf(name);
  const [, first = '', braces] = /^([^{]*?),?\s*(\{[\s\S]*\})?$/.exec(bound);
  const whole = first.replace(/^\* as /, '');
  const parts = [whole, braces?.replace(/\bas\b/g, ':')].filter(Boolean);
  return parts.map((part) => `const ${part} = ${loadOf(name)}`).join(';\n');
}

/** A library may import `process` under that name, which then hides the global. */
function loadOf(name) {
  return name.startsWith('.') ? requireOf(name) : `globalThis.process.getBuiltinModule(${JSON.stringify(name)})`;
}
