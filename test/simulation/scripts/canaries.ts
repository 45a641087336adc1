/** Bugs that the simulation must find. Each replaces a method, and returns the function that puts it back. */

import { LogLane } from '../../../src/acceptor/replication/log-lane.js';
import { ParkedReads } from '../../../src/acceptor/replication/reads/parked-reads.js';
import { commandId } from '../../../src/config/commands/table.js';
import { Applier } from '../../../src/consensus/apply/applier.js';
import { Health } from '../../../src/consensus/health.js';
import { Appender } from '../../../src/consensus/log/appender.js';
import { DiskLog } from '../../../src/consensus/log/disk-log.js';
import { ForwardLeases } from '../../../src/consensus/propose/forward-leases.js';
import { OwnReservation } from '../../../src/consensus/propose/own-reservation.js';
import { Proposer } from '../../../src/consensus/propose/proposer.js';
import { Reservations } from '../../../src/consensus/propose/reservations.js';
import { Sequencer } from '../../../src/consensus/propose/sequencer.js';
import { LeaseHolder } from '../../../src/consensus/read/lease-holder.js';
import { LeaderRuns } from '../../../src/coordinator/transactions/logged/leader/leader-runs.js';
import { Unapplied } from '../../../src/coordinator/transactions/logged/leader/unapplied.js';
import { LoggedUnits } from '../../../src/coordinator/transactions/logged/logged-units.js';
import { ScriptWeights } from '../../../src/coordinator/transactions/logged/script-weights.js';
import { Recording } from '../../../src/coordinator/transactions/session/recording.js';
import { ENTRY_KIND, LOG_BATCHES } from '../../../src/rings/messages/log-entry.js';
import { UNIT } from '../../../src/rings/messages/unit-records.js';
import { baseOf, WRITES_BASE } from '../../../src/rings/messages/writes-entry.js';
import { PendingWrites } from '../../../src/rings/pending-writes.js';

function replace(target, name, make) {
  const original = Object.getOwnPropertyDescriptor(target, name) as PropertyDescriptor;
  const { get, value } = original;
  Object.defineProperty(target, name, get === undefined ? { value: make(value) } : { get: make(get) });
  return () => Object.defineProperty(target, name, original);
}

export const SCRIPT_CANARIES: Record<string, () => () => void> = {
  // The log tries an entry of writes after the two entries that follow its base, too.
  'another-base': () =>
    replace(
      Reservations.prototype,
      'offer',
      (offer) =>
        function (data) {
          const isTaken = offer.call(this, data);
          for (let later = 1; later <= 2; later++) {
            const copy = data.slice();
            new DataView(copy.buffer).setFloat64(WRITES_BASE, baseOf(data) + later, true);
            offer.call(this, copy);
          }
          return isTaken;
        },
    ),
  'stamped-anew': () =>
    replace(
      Proposer.prototype,
      'proposeTimed',
      () =>
        function (data) {
          return this.propose(data.map((one) => one.slice()));
        },
    ),
  'run-again-too-soon': () =>
    replace(
      OwnReservation.prototype,
      'settle',
      (settle) =>
        function (applied) {
          settle.call(this, applied + 1);
        },
    ),
  'read-without-lease': () => replace(LogLane.prototype, 'hasLease', () => () => true),
  'write-not-recorded': () =>
    replace(
      Recording.prototype,
      'addCall',
      (addCall) =>
        function (context, isWrite, id, ...rest) {
          if (id !== commandId('spop')) addCall.call(this, context, isWrite, id, ...rest);
        },
    ),
  'unapplied-not-replayed': () => replace(Unapplied.prototype, 'replay', () => () => {}),
  'replayed-at-another-index': () =>
    replace(
      Unapplied.prototype,
      'replay',
      (replay) =>
        function (entry, data) {
          replay.call(this, data[ENTRY_KIND] === LOG_BATCHES ? { ...entry, index: entry.index + 1 } : entry, data);
        },
    ),
  'guard-taken-for-intact': () =>
    replace(
      Unapplied.prototype,
      'replayRecords',
      (replay) =>
        function (records) {
          replay.call(
            this,
            records.filter(([tag]) => tag !== UNIT),
          );
        },
    ),
  'applied-during-a-run': () =>
    replace(
      Applier.prototype,
      'step',
      (step) =>
        function () {
          this.isPaused = false;
          step.call(this);
        },
    ),
  'units-run-twice': () =>
    replace(
      LeaderRuns.prototype,
      'start',
      (start) =>
        function (wanted) {
          const entries = wanted.entries.map((entry) => ({ ...entry, unitsDone: Math.max(0, entry.unitsDone - 1) }));
          return start.call(this, { ...wanted, entries });
        },
    ),
  'units-overtaken': () => replace(LoggedUnits.prototype, 'flush', () => () => {}),
  'tail-not-synced': () => replace(Appender.prototype, 'noteWritten', () => () => {}),
  'tail-called-synced': () =>
    replace(
      DiskLog.prototype,
      'lendEnd',
      (lendEnd) =>
        function () {
          const end = lendEnd.call(this);
          return end && { ...end, synced: end.limit };
        },
    ),
  'tail-not-adopted': () => replace(Applier.prototype, 'adopt', () => () => {}),
};

export const DOWN_CANARIES = {
  'never-down': () => replace(Health.prototype, 'isDown', () => () => false),
  'down-during-an-election': () =>
    replace(
      Health.prototype,
      'tick',
      (tick) =>
        function (count) {
          tick.call(this, 6 * count);
        },
    ),
  'down-for-ever': () =>
    replace(
      Health.prototype,
      'answer',
      (answer) =>
        function (index) {
          if (!this.isDown) answer.call(this, index);
        },
    ),
};

export const FAIRNESS_CANARIES = {
  'scripts-weigh-nothing': () => replace(ScriptWeights.prototype, 'take', () => () => 0),
  'nodes-take-no-turns': () => {
    const heals = [
      replace(
        Sequencer.prototype,
        'add',
        (add) =>
          function (_from, data) {
            return add.call(this, 'any', data);
          },
      ),
      // No node of that name has a lease.
      replace(ForwardLeases.prototype, 'admits', () => () => true),
    ];
    return () => heals.map((heal) => heal());
  },
};

export const LEASE_CANARIES = {
  'only-first-key-pending': () =>
    replace(
      PendingWrites.prototype,
      'noteKey',
      (noteKey) =>
        function (index, view, start, length) {
          if (view.getUint8(start) === 'a'.charCodeAt(0)) noteKey.call(this, index, view, start, length);
        },
    ),
  'unknown-keys-ignored': () => replace(PendingWrites.prototype, 'lastOnAll', () => () => 0),
  'clocks-taken-for-equal': () => replace(LeaseHolder.prototype, 'noteGrant', () => () => {}),
  'parked-reads-overtaken': () => replace(ParkedReads.prototype, 'hasSenders', () => () => false),
};
