import { expect, it } from 'vitest';
import { textOfBytes } from '../../../src/config/index.js';
import { percentDecoded } from '../../../src/config/text/percent.js';

it('decodes arbitrary bytes and rejects malformed escapes', () => {
  expect(percentDecoded('a%20b%C3%a4ä+')).toBe('a bää+');
  expect(percentDecoded('%ff%41')).toBe(textOfBytes(Buffer.of(0xff, 0x41)));
  expect(percentDecoded('100%')).toBeUndefined();
  expect(percentDecoded('%zz')).toBeUndefined();
});
