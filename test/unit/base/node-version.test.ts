import { expect, it } from 'vitest';
import { nodeComplaint } from '../../../src/base/system/node-version.js';

it.each([
  { node: '26.0.0' },
  { node: '100.1.0' },
  { node: '24.3.0', bun: '1.3.11' },
  { node: '24.2.0', deno: '2.8.0' },
])('accepts %o', (versions) => expect(nodeComplaint(versions)).toBeUndefined());

it.each(['12.22.0', '20.19.0', '25.9.0'])('rejects %s', (node) => {
  expect(nodeComplaint({ node })).toBe(`ringshard needs Node.js 26 or newer, this is v${node}`);
});
