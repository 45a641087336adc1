/**
 * Simulates Raft groups, or with --groups partitioned clusters (test/simulation), with consecutive seeds until the time is up. Stops at the first violated
 * property and prints how to reproduce it.
 *
 *   npm run simulate -- [--seconds 60] [--seed N] [--runs N] [--voters 3|5] [--operations 1000]
 *     [--plan all|assaults|naps|losses|blinks|jams|handovers] [--write-quorum N|fixed] [--canary NAME] [--engine] [--paxos]
 *   npm run simulate -- --groups [--seconds 60] [--seed N] [--runs N] [--canary NAME]
 *   npm run simulate -- --locks [--seconds 60] [--seed N] [--runs N] [--canary NAME]
 *   npm run simulate -- --scripts [--seconds 60] [--seed N] [--runs N] [--canary NAME]
 *   npm run simulate -- --diskless [--seconds 60] [--seed N] [--runs N] [--voters N] [--canary NAME]
 *   npm run simulate -- --tangle [--seconds 60] [--seed N] [--runs N]
 */
import { parseArgs } from 'node:util';
import { CANARIES } from '../test/simulation/canaries.ts';
import { DISKLESS_CANARIES, playDiskless } from '../test/simulation/diskless/play.ts';
import { playGroups } from '../test/simulation/groups/play.ts';
import { GROUP_CANARIES } from '../test/simulation/groups/world.ts';
import { playLocks } from '../test/simulation/locks/play.ts';
import { LOCK_CANARIES } from '../test/simulation/locks/world.ts';
import { optionsOf, PLANS, paxosOptionsOf } from '../test/simulation/options.ts';
import { PAXOS_CANARIES } from '../test/simulation/paxos/canaries.ts';
import { playTangle } from '../test/simulation/paxos/tangle.ts';
import { play } from '../test/simulation/play.ts';
import { SCRIPT_CANARIES } from '../test/simulation/scripts/canaries.ts';
import { playScripts } from '../test/simulation/scripts/play.ts';

const SEED_LIMIT = 2 ** 32;

function fail(line) {
  console.error(line);
  process.exit(2);
}

function readOptions() {
  try {
    return parseArgs({
      options: {
        seconds: { type: 'string', default: '60' },
        seed: { type: 'string' },
        runs: { type: 'string' },
        voters: { type: 'string' },
        'write-quorum': { type: 'string' },
        operations: { type: 'string', default: '1000' },
        plan: { type: 'string' },
        engine: { type: 'boolean' },
        paxos: { type: 'boolean' },
        tangle: { type: 'boolean' },
        groups: { type: 'boolean' },
        diskless: { type: 'boolean' },
        locks: { type: 'boolean' },
        scripts: { type: 'boolean' },
        canary: { type: 'string' },
      },
    }).values;
  } catch (error) {
    return fail(error.message);
  }
}

function number(name, text, least, most) {
  const value = Number(text);
  if (!Number.isInteger(value) || value < least || value > most) {
    fail(`--${name} must be a whole number from ${least} to ${most}, not '${text}'`);
  }
  return value;
}

const values = readOptions();
const { canary, plan } = values;
if (plan !== undefined && !PLANS.includes(plan)) fail(`--plan must be one of ${PLANS.join(', ')}, not '${plan}'`);
const coreCanaries = values.diskless ? DISKLESS_CANARIES : values.paxos ? PAXOS_CANARIES : CANARIES;
const listed = values.groups ? GROUP_CANARIES : values.locks ? LOCK_CANARIES : undefined;
const canaries = listed ?? Object.keys(values.scripts ? SCRIPT_CANARIES : coreCanaries);
if (canary !== undefined && !canaries.includes(canary)) {
  fail(`--canary must be one of ${canaries.join(', ')}, not '${canary}'`);
}
const seconds = number('seconds', values.seconds, 1, 1e6);
const operations = number('operations', values.operations, 1, 1e6);
const runs = values.runs === undefined ? Number.POSITIVE_INFINITY : number('runs', values.runs, 1, 1e9);
const first =
  values.seed === undefined ? Math.floor(Math.random() * SEED_LIMIT) : number('seed', values.seed, 0, SEED_LIMIT - 1);
const bug = CANARIES[canary];
const broken = bug === undefined ? {} : { canary, plan: bug.plan, voters: bug.voters, writeQuorum: bug.writeQuorum };
const paxos = values.paxos ? { paxosCanary: canary, ...PAXOS_CANARIES[canary] } : {};
const size = values['write-quorum'];
const quorum =
  size === undefined ? {} : { writeQuorum: size === 'fixed' ? undefined : number('write-quorum', size, 0, 9) };
const voters = values.voters === undefined ? {} : { voters: number('voters', values.voters, 1, 9) };
const planned = plan === undefined ? {} : { plan };

/** Sums the counts that the runs return. */
async function playAll(playOne) {
  const until = Date.now() + seconds * 1000;
  const total = { runs: 0 };
  for (
    let seed = first;
    total.runs < runs && (total.runs === 0 || Date.now() < until);
    seed = (seed + 1) % SEED_LIMIT
  ) {
    try {
      for (const [name, value] of Object.entries(await playOne(seed))) total[name] = (total[name] ?? 0) + value;
    } catch (error) {
      console.error(error.message);
      process.exit(1);
    }
    total.runs++;
  }
  return total;
}

if (values.tangle) {
  const total = await playAll(playTangle);
  console.log(
    `${total.runs} runs from seed ${first} on: ${total.commands} commands, ${total.forgotten} tombstones forgotten, ` +
      `${total.epochs} configurations: linearizable, but for ${total.undecidedKeys} keys that could not be decided`,
  );
} else if (values.scripts) {
  const total = await playAll((seed) => playScripts(seed, canary));
  console.log(
    `${total.runs} runs from seed ${first} on: ${total.done} operations and ${total.unknown} of unknown outcome, ` +
      `${total.reservations} reservations for followers, ${total.restarts} restarts: every property held`,
  );
} else if (values.diskless) {
  const total = await playAll((seed) => playDiskless(seed, canary, voters.voters));
  console.log(
    `${total.runs} runs from seed ${first} on: ${total.hits} hits, ${total.restarts} restarts, ` +
      `${total.forgotten} times that a node gave up its data: no value was old, and every cluster healed`,
  );
} else if (values.locks) {
  const total = await playAll((seed) => playLocks(seed, canary));
  console.log(
    `${total.runs} runs from seed ${first} on: ${total.done} units, ${total.unknown} of unknown outcome and ` +
      `${total.refused} refused, ${total.startedOver} restarts, ${total.moves} moves, ${total.elections} elections: serializable`,
  );
} else if (values.groups) {
  const total = await playAll((seed) => playGroups(seed, canary));
  console.log(
    `${total.runs} runs from seed ${first} on: ${total.writes} writes, ${total.done} moves and ${total.failed} rolled back, ` +
      `${total.retired} groups retired: every property held`,
  );
} else {
  const overrides = { ...broken, ...paxos, ...voters, ...quorum, ...planned, engine: values.engine };
  const drawn = values.paxos ? paxosOptionsOf : optionsOf;
  const total = await playAll((seed) => play({ ...drawn(seed, operations), ...overrides }));
  const { operations: known, unknown, undecided, entries, virtualTime } = total;
  console.log(
    `${total.runs} runs from seed ${first} on: ${known} operations and ${unknown} of unknown outcome, ` +
      `${entries} entries, ${Math.round(virtualTime / 1000)} s of virtual time: every property held` +
      `${undecided === 0 ? '' : `; whether the history of ${undecided} of them is linearizable could not be decided`}`,
  );
  if (values.paxos) {
    console.log(
      `Paxos: ${total.commands} commands and ${total.unknownCommands} of unknown outcome, ${total.conflicts} conflicts, ` +
        `${total.fastChanges} changes in one round trip, ${total.leaseReads} reads under a lease, ` +
        `${total.forgotten} tombstones forgotten, ${total.epochs} configurations; ${total.undecidedKeys} keys undecided`,
    );
  }
}
