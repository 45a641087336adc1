import { describe, expect, it } from 'vitest';
import { BLOOM_TEXTS } from '../../../../src/config/commands/texts/bloom.js';
import { MEMCACHED_TEXTS } from '../../../../src/config/commands/texts/memcached.js';
import { encodeLines, encodeTexts, TEXTS } from '../../../../src/config/commands/texts.js';
import { STAT_TEXTS_MAX } from '../../../../src/engine/layout/stats.js';

const PREFIXES: Record<string, string> = {
  UNSUPPORTED_OPTION: '-ERR Unsupported option ',
  UNKNOWN_ARGUMENT: '-ERR unknown argument: ',
};

describe('the texts', () => {
  it('of Bloom filters are single lines', () => {
    for (const text of Object.values(BLOOM_TEXTS)) expect(text).toMatch(/^[#+-][^\r\n]+\r\n$/);
  });

  it('are complete protocol lines, except prefixes and binary messages', () => {
    for (const [name, text] of Object.entries(TEXTS).filter(([name]) => !Object.hasOwn(BLOOM_TEXTS, name))) {
      if (Object.hasOwn(MEMCACHED_TEXTS, name)) expect(text.endsWith('\r\n')).toBe(!name.startsWith('MC_BINARY_'));
      else if (Object.hasOwn(PREFIXES, name)) expect(text).toBe(PREFIXES[name]);
      else if (name.startsWith('PFDEBUG_UNKNOWN')) expect(text).toMatch(/'(\r\n)?$/);
      else if (/^JSON_(INVALID|NUMBER_RANGE)/.test(name)) expect(text).toMatch(/^-ERR [^\r\n]+ at offset $/);
      else if (name === 'GEO_INVALID_POSITION') expect(text).toMatch(/^-ERR .* $/);
      else expect(text).toMatch(/^(?:[+](?:[A-Za-z]+|[[{])|-(?:[A-Z]+|Timeout) [^\r\n]+|\$\d+\r\n[a-z-]*|\*0)\r\n$/);
    }
  });

  it('begin with the out-of-memory error', () => {
    expect(Object.keys(TEXTS)[0]).toBe('OUT_OF_MEMORY');
  });

  it('each have an error counter', () => {
    expect(Object.keys(TEXTS).length).toBeLessThanOrEqual(STAT_TEXTS_MAX);
  });

  it('are encoded after an index', () => {
    expect([...encodeLines(['ab', '', 'c'])]).toEqual([12, 0, 2, 0, 14, 0, 0, 0, 14, 0, 1, 0, 0x61, 0x62, 0x63]);
  });

  it('can all be read back', () => {
    const region = encodeTexts();
    const view = new DataView(region.buffer);
    const read = Object.keys(TEXTS).map((_, i) => {
      const offset = view.getUint16(i * 4, true);
      return Buffer.from(region.subarray(offset, offset + view.getUint16(i * 4 + 2, true))).toString();
    });
    expect(read).toEqual(Object.values(TEXTS));
  });

  it('must fit into their region and be ASCII', () => {
    expect(() => encodeLines(['x'.repeat(44 * 1024)])).toThrow('the texts take 45060 bytes');
    expect(() => encodeLines(['é'])).toThrow('not ASCII');
  });
});
