import { expect, it } from 'vitest';
// @ts-expect-error scripts are plain JavaScript
import { withPlainNames } from '../../../scripts/bundle/private-names.mjs';

it('renames declarations and uses, but no text', () => {
  const source = `class A {
    @a = '#a, page.md#b';
    static async *@b(other) { yield other?.@a + this.@c[0].@a; }
    get @c() { return [...this.@a]; }
  }`;
  expect(withPlainNames(source.replaceAll('@', '#'))).toBe(source.replaceAll('@', '$'));
});

it('leaves a subclass alone, whose base may have the same names', () => {
  const source = 'class B extends A {\n  #a = 1;\n}';
  expect(withPlainNames(source)).toBe(source);
});
