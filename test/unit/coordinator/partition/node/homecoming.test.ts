import { expect, it } from 'vitest';
import { Homecoming } from '../../../../../src/coordinator/partition/membership/homecoming.js';
import { applyChange } from '../../../../../src/coordinator/partition/protocol/changes.js';

const STATE = applyChange(undefined, { type: 'found', id: 'group', cluster: 'c', replicas: 3 });
const PEERS = [
  { id: 'resident', peerAddress: 'resident:1', isVoter: true },
  { id: 'guest', peerAddress: 'guest:1/0000000a', isVoter: true },
];

class Resident {
  now = 0;
  leader = 'resident';
  readonly #homecoming = new Homecoming({
    elapsed: () => this.now,
    isStopping: () => false,
    log: { warning: () => {} },
    replication: () => ({
      availability: { trouble: '' },
      administer: async () => Object.assign(this, { leader: 'resident' }),
    }),
  } as never);

  run(ms: number, goesOn = () => true): void {
    for (const end = this.now + ms; this.now < end && goesOn(); this.now += 100) {
      const role = this.leader === 'resident' ? 'leader' : 'follower';
      const status = { id: 'resident', role, leader: this.leader, peers: PEERS, logError: '', snapshots: {} };
      this.#homecoming.review(STATE as never, status as never);
    }
  }

  freeze(): void {
    this.now += 2000;
    this.leader = 'guest';
  }

  /** Freezes after `ms`, and returns the seconds until it leads again. */
  failAfter(ms: number): number {
    this.run(ms);
    this.freeze();
    const since = this.now;
    this.run(Infinity, () => this.leader === 'guest');
    return Math.round((this.now - since) / 1000);
  }
}

it('waits longer after each relapse, and no longer once it has been well', () => {
  const resident = new Resident();
  expect([5, 5, 50, 100, 500, 700, 5].map((seconds) => resident.failAfter(1000 * seconds))).toEqual([
    2, 15, 60, 300, 300, 2, 15,
  ]);
});

it('leaves the lead to the guest for as long as it keeps freezing', () => {
  const resident = new Resident();
  let failOvers = 0;
  for (let i = 0; i < 100; i++) {
    resident.run(5000);
    failOvers += Number(resident.leader === 'resident');
    resident.freeze();
  }
  expect(failOvers).toBe(2);
});
