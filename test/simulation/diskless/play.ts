/**
 * One run of a cluster without disks, whose nodes restart with nothing, stall and are cut off. No read may return an old
 * value, and the cluster must heal. An even seed has fixed peers, and an odd one a roster.
 */
import { AdminJobs } from '../../../src/consensus/group/admin.js';
import { Founding } from '../../../src/consensus/group/founding.js';
import { Incarnation } from '../../../src/coordinator/partition/roster/incarnation.js';
import { Operator } from './operator.js';
import { PeerProcess } from './peers.js';
import { RosterProcess } from './roster.js';
import { World } from './world.js';

/** Replaces a method until the result is called. */
function patch(prototype, name: string, replace: (original) => unknown): () => void {
  const original = prototype[name];
  prototype[name] = replace(original);
  return () => {
    prototype[name] = original;
  };
}

interface Canary {
  readonly shape: 'peers' | 'roster';
  /** Where a search for it begins, if few seeds show it. */
  readonly firstSeed?: number;
  /** What the failure must say, if not any will do. */
  readonly symptom?: string;
  /** Without this, the simulated node has the bug. */
  readonly inject?: () => () => void;
}

const OLD_VALUE = 'is old after';

/** Injected bugs. Each must be detected by some seed. */
export const DISKLESS_CANARIES: Readonly<Record<string, Canary>> = {
  // A restarted node takes the invitation that was meant for its earlier incarnation.
  'vote-given-twice': {
    shape: 'peers',
    inject: () =>
      patch(
        Founding.prototype,
        'tryToBegin',
        (original) =>
          function (survey) {
            const invitation = [...'abcde'].map((node) => survey.logOf(node)?.invitation).find(Boolean);
            if (invitation !== undefined) this.enter(invitation.group);
            return invitation !== undefined || original.call(this, survey);
          },
      ),
  },
  // The leader lets a restarted node back in as the voter that it was.
  'old-acknowledgement-counted': {
    firstSeed: 26,
    shape: 'peers',
    inject: () =>
      patch(
        AdminJobs.prototype,
        'begin',
        (original) =>
          function (action, now, answer) {
            if (action.action === 'readmit') answer({ term: 1, lastIndex: 0 });
            else original.call(this, action, now, answer);
          },
      ),
  },
  'logs-are-not-told-apart': { shape: 'peers' },
  'takeover-without-waiting': { shape: 'roster', firstSeed: 71, symptom: OLD_VALUE },
  'heir-keeps-old-keys': { shape: 'roster', symptom: OLD_VALUE },
  'a-minority-begins-anew': { shape: 'roster' },
  // The quorum falls with the members, whether or not the stopped nodes are known to be away.
  'silence-taken-for-a-closed-port': { shape: 'roster', firstSeed: 30, symptom: OLD_VALUE },
  'lease-from-one-grant': {
    shape: 'roster',
    symptom: OLD_VALUE,
    inject: () =>
      patch(
        Incarnation.prototype,
        'noteGrant',
        (original) =>
          function (reply, askedAt) {
            for (const self of this.roster?.members ?? []) original.call(this, { ...reply, self }, askedAt);
          },
      ),
  },
};

export class DisklessFailure extends Error {}

/** `voters` forces that many fixed peers. Takeovers happen only in groups of two, which few seeds draw. */
export async function playDiskless(seed: number, canary?: string, voters?: number): Promise<World['counts']> {
  const hasPeers = voters !== undefined || seed % 2 === 0;
  const { shape = hasPeers ? 'peers' : 'roster', inject } = DISKLESS_CANARIES[canary ?? ''] ?? {};
  const world = new World(seed, canary, voters === undefined ? [2, 3, 3, 3, 4, 5, 5] : [voters]);
  const agreed = new Map<string, string>();
  const operator = new Operator(world);
  const heal = inject?.();
  try {
    await world.play(
      (name) =>
        shape === 'peers'
          ? new PeerProcess(world, name, agreed)
          : new RosterProcess(world, name, operator.listOf.bind(operator), operator.nodeIds.get(name)),
      shape === 'roster' ? operator : undefined,
    );
    return world.counts;
  } catch (error) {
    const flags = `${canary ? ` --canary ${canary}` : ''}${voters ? ` --voters ${voters}` : ''}`;
    const replay = `npm run simulate -- --diskless --seed ${seed} --runs 1${flags}`;
    throw new DisklessFailure(`seed ${seed}, at ${world.timeline.now} ms: ${(error as Error).message}\n${replay}`, {
      cause: error,
    });
  } finally {
    heal?.();
  }
}
