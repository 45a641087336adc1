/** Function libraries for tests. */

/** A library with one function of the same name. */
export function library(name: string, body: string, preamble = ''): string {
  return `#!lua name=${name}\n${preamble}\nredis.register_function('${name}', function(keys, args) ${body} end)`;
}
