import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ByName } from '../../../../src/acceptor/acl/by-name.js';

it('keeps names sorted through insertions and deletions', () => {
  const change = fc.tuple(fc.boolean(), fc.string({ maxLength: 2 }));
  fc.assert(
    fc.property(fc.array(change), (changes) => {
      const all = new ByName<{ name: string }>();
      const expected = new Set<string>();
      for (const [isNew, name] of changes) {
        if (isNew) all.set({ name });
        else expect(all.delete(name)?.name).toBe(expected.has(name) ? name : undefined);
        if (isNew) expected.add(name);
        else expected.delete(name);
      }
      expect([...all.inOrder()].map(({ name }) => name)).toEqual([...expected].sort());
      expect(all.size).toBe(expected.size);
    }),
  );
});
