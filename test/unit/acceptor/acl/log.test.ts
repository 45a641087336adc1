import { describe, expect, it } from 'vitest';
import { AclLog } from '../../../../src/acceptor/acl/acl-log.js';

const EVENT = { reason: 'key', object: 'k', username: 'alice', clientInfo: 'id=1' } as const;

describe('ACL LOG', () => {
  it('merges a repeated denial into its entry and moves that to the front', () => {
    let now = 1000;
    const log = new AclLog(
      () => 128,
      () => now,
    );
    log.add(EVENT);
    log.add({ ...EVENT, object: 'other' });
    now = 2000;
    log.add({ ...EVENT, clientInfo: 'id=2' });
    expect(log.newest(10)).toEqual([
      { ...EVENT, clientInfo: 'id=2', id: 0, count: 2, created: 1000, updated: 2000 },
      { ...EVENT, object: 'other', id: 1, count: 1, created: 1000, updated: 1000 },
    ]);
    expect(log.newest(1)).toHaveLength(1);
  });

  it('begins a new entry after a minute, or for another reason, object or user', () => {
    let now = 0;
    const log = new AclLog(
      () => 128,
      () => now,
    );
    log.add(EVENT);
    now = 60_001;
    log.add(EVENT);
    log.add({ ...EVENT, reason: 'command' });
    log.add({ ...EVENT, username: 'bob' });
    expect(log.newest(10).map(({ count }) => count)).toEqual([1, 1, 1, 1]);
  });

  it('respects its length limit and can be cleared', () => {
    let most = 2;
    const log = new AclLog(
      () => most,
      () => 0,
    );
    for (const object of ['a', 'b', 'c']) log.add({ ...EVENT, object });
    expect(log.newest(10).map(({ object }) => object)).toEqual(['c', 'b']);
    most = 1;
    log.trim();
    expect(log.newest(10)).toHaveLength(1);
    log.clear();
    expect(log.newest(10)).toEqual([]);
  });
});
