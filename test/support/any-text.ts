/** Arbitrary Unicode text. Replaces fast-check's `unit: 'binary'`, which takes three seconds to initialize. */
import * as fc from 'fast-check';

const UNIT = fc
  .oneof(
    fc.integer({ min: 0, max: 0xd7ff }),
    fc.integer({ min: 0xe000, max: 0x10ffff }),
    fc.integer({ max: 0x7f, min: 0 }),
  )
  .map((code) => String.fromCodePoint(code));

export function anyText(maxLength?: number): fc.Arbitrary<string> {
  return fc.string({ unit: UNIT, ...(maxLength === undefined ? {} : { maxLength }) });
}
