/** Bugs that the simulation must find. Each replaces a method, and returns the function that puts it back. */

import { commandId } from '../../../src/commands/table.js';
import { Applier } from '../../../src/consensus/apply/applier.js';
import { Appender } from '../../../src/consensus/log/appender.js';
import { DiskLog } from '../../../src/consensus/log/disk-log.js';
import { OwnWindow } from '../../../src/consensus/propose/own-window.js';
import { Proposer } from '../../../src/consensus/propose/proposer.js';
import { Windows } from '../../../src/consensus/propose/windows.js';
import { readEntryHead } from '../../../src/message/log-entry.js';
import { baseOf, WRITES_BASE } from '../../../src/message/writes-entry.js';
import { Replication } from '../../../src/replication/replication.js';
import { DryRunQueue } from '../../../src/transactions/logged/dry-runs/queue.js';
import { Recording } from '../../../src/transactions/session/recording.js';

function replace(target, name, make) {
  const original = Object.getOwnPropertyDescriptor(target, name) as PropertyDescriptor;
  const { get, value } = original;
  Object.defineProperty(target, name, get === undefined ? { value: make(value) } : { get: make(get) });
  return () => Object.defineProperty(target, name, original);
}

/** Makes the leader try an entry of writes after the two entries that follow its base, too. */
function rebasing(isRebased: (isRepeated: boolean) => boolean) {
  const seen = new Set<string>();
  return replace(
    Windows.prototype,
    'offer',
    (offer) =>
      function (from, data) {
        const isTaken = offer.call(this, from, data);
        const { boot, sequence } = readEntryHead(data);
        const isRepeated = seen.size === seen.add(`${boot} ${sequence}`).size;
        for (let later = 1; later <= 2 && isRebased(isRepeated); later++) {
          const copy = data.slice();
          new DataView(copy.buffer).setFloat64(WRITES_BASE, baseOf(data) + later, true);
          offer.call(this, from, copy);
        }
        return isTaken;
      },
  );
}

export const SCRIPT_CANARIES: Record<string, () => () => void> = {
  'another-base': () => rebasing((isRepeated) => !isRepeated),
  'proposed-again': () => rebasing((isRepeated) => isRepeated),
  'stamped-anew': () =>
    replace(
      Proposer.prototype,
      'proposeTimed',
      () =>
        function (data) {
          return this.propose([data.slice()]);
        },
    ),
  'run-again-too-soon': () =>
    replace(
      OwnWindow.prototype,
      'settle',
      (settle) =>
        function (applied) {
          settle.call(this, applied + 1);
        },
    ),
  'reply-at-append': () =>
    replace(
      DryRunQueue.prototype,
      'ended',
      (ended) =>
        function (result) {
          for (const { request, results } of result.entry === undefined ? [] : result.draft.requests) {
            if (request.inPlace !== undefined || request.script === undefined) continue;
            request.settle(results, 0);
            request.settle = () => {};
          }
          ended.call(this, result);
        },
    ),
  'read-without-lease': () => replace(Replication.prototype, 'hasLease', () => () => true),
  'write-not-recorded': () =>
    replace(
      Recording.prototype,
      'addCall',
      (addCall) =>
        function (context, isWrite, id, ...rest) {
          if (id !== commandId('spop')) addCall.call(this, context, isWrite, id, ...rest);
        },
    ),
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
