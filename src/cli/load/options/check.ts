/** Rejects option combinations that cannot work or would mislead the user. */

import { UsageError } from '../../shared/usage-error.js';
import {
  MAX_DATAGRAM_REQUEST,
  MAX_IN_FLIGHT,
  MAX_OPERATIONS,
  MAX_VERIFIED_KEYS,
  MIN_VERIFIED_BYTES,
  maxCommandBytes,
  maxDatagramValue,
} from '../plan/limits.js';
import type { Plan } from '../plan/plan.js';
import { KEYS_PATH } from '../plan/target-url.js';
import { MAX_VALUE_BYTES } from '../plan/template.js';
import { leastConnections, TYPED_WORKLOADS } from '../plan/typed-workloads.js';
import { largestValue, sizeRange } from '../plan/value-sizes.js';
import { READING, type Workload, WRITING } from '../plan/workload.js';
import { MAX_KEY_BYTES } from './table/workload.js';
import type { CommonValues } from './table.js';
import { isFixedPath } from './workload-of.js';

/** Inserts extend the key range. This many digits are enough for any key number. */
const MIN_INSERT_DIGITS = 10;

export function checkPlan(plan: Plan, values: CommonValues): void {
  if (plan.threads > plan.connections) {
    throw new UsageError(
      `${plan.threads} threads can't share ${plan.connections} connections: give --connections more`,
    );
  }
  const inFlight = Math.ceil(plan.connections / plan.threads) * plan.pipeline;
  if (inFlight > MAX_IN_FLIGHT) {
    throw new UsageError(
      `${inFlight} requests under way are too many for a thread: give a smaller --pipeline or more --threads`,
    );
  }
  const { length } = plan.workload.operations;
  if (length > MAX_OPERATIONS)
    throw new UsageError(`${length} different commands are too many: at most ${MAX_OPERATIONS}`);
  checkTyped(plan, values);
  if (plan.workload.isQueue) checkQueue(plan);
  checkKeys(plan);
  checkVerify(plan);
  checkValues(plan);
  checkFiles(plan.workload);
  if (plan.target.protocol === 'http') checkHttp(plan, values);
  if (plan.target.cluster) checkCluster(plan);
}

function checkQueue({ workload, connections, threads, preload }: Plan): void {
  if (preload) throw new UsageError('--workload queue starts with empty queues: leave out --preload');
  const least = threads * leastConnections(workload);
  if (connections < least) {
    throw new UsageError(`each thread needs a producer and a consumer: give at least ${least} --connections`);
  }
}

function checkTyped({ target, workload, preload }: Plan, values: CommonValues): void {
  const { workload: name = '', fields, members } = values;
  if (fields !== undefined && name !== 'hash') throw new UsageError('--fields is for --workload hash: give both');
  if (members !== undefined && name !== 'leaderboard') {
    throw new UsageError('--members is for --workload leaderboard: give both');
  }
  const type = TYPED_WORKLOADS.get(name);
  if (type === undefined) return;
  if (target.protocol !== 'redis') {
    throw new UsageError(
      `${target.protocol} has no ${type} commands: --workload ${name} needs a redis:// or rediss:// URL`,
    );
  }
  if (workload.verify) throw new UsageError(`--verify checks only strings, not --workload ${name}`);
  if (workload.ttl !== undefined) throw new UsageError(`--ttl applies only to strings, not to --workload ${name}`);
  if (preload && (workload.fields ?? 0) * sizeRange(workload.values).most > MAX_VALUE_BYTES) {
    throw new UsageError(
      `a preloaded hash holds at most ${MAX_VALUE_BYTES} bytes: give fewer --fields or a smaller --value-size`,
    );
  }
}

function checkKeys({ target, workload }: Plan): void {
  const { keys, keyDigits, keyPrefix } = workload;
  const digits = String(keys - 1).length;
  if (keyDigits < digits)
    throw new UsageError(`${keys} keys need ${digits} digits: --key-digits ${keyDigits} is too few`);
  if (keyDigits < MIN_INSERT_DIGITS && workload.operations.some(({ kind }) => kind === 'insert')) {
    throw new UsageError(`inserted keys need --key-digits of at least ${MIN_INSERT_DIGITS}`);
  }
  if (target.protocol === 'redis') return;
  if (keyBytes(workload) > MAX_KEY_BYTES && target.protocol !== 'http') {
    throw new UsageError(`memcached's keys have at most ${MAX_KEY_BYTES} bytes: give a shorter --key-prefix`);
  }
  const safe = target.protocol === 'http' ? /^[\w.~:@!$&'()*+,;=/-]*$/ : /^[!-~]*$/;
  if (!safe.test(keyPrefix))
    throw new UsageError(`--key-prefix '${keyPrefix}' has characters that keys can't have here`);
}

function checkVerify({ workload, preload, threads }: Plan): void {
  if (!workload.verify) {
    if (workload.allowMisses) throw new UsageError('--allow-misses is for --verify: give both');
    return;
  }
  if (hasCommands(workload)) {
    throw new UsageError('--verify knows what gets and sets do, not what a command does: use --workload or --ratio');
  }
  if (!workload.operations.some(({ kind }) => READING.has(kind))) {
    throw new UsageError('--verify checks what is read, and this workload reads no value by itself');
  }
  if (workload.keys < threads) {
    throw new UsageError(
      `with --verify each thread has keys of its own: ${threads} threads need more than ${workload.keys}`,
    );
  }
  const { least } = sizeRange(workload.values);
  if (least < MIN_VERIFIED_BYTES) {
    throw new UsageError(`--verify needs values of at least ${MIN_VERIFIED_BYTES} bytes, not ${least}`);
  }
  if (workload.keys / threads > MAX_VERIFIED_KEYS) {
    throw new UsageError(`--verify can follow ${MAX_VERIFIED_KEYS} keys a thread: give fewer --keys or more --threads`);
  }
  if (workload.allowMisses) return;
  if (!preload)
    throw new UsageError('--verify must know what is stored: leave out --no-preload, or give --allow-misses');
  if (workload.ttl !== undefined) throw new UsageError('with --ttl values go away: give --verify an --allow-misses');
}

function checkValues({ target, workload, preload }: Plan): void {
  const writes = preload || workload.operations.some(({ kind }) => WRITING.has(kind));
  if (workload.ttl !== undefined && !writes)
    throw new UsageError('--ttl is for sets and --preload; a command has its own words for it');
  if (target.protocol !== 'memcached-udp') return;
  const most = maxDatagramValue(keyBytes(workload));
  const { most: largest } = sizeRange(workload.values);
  if (writes && largest > most) {
    throw new UsageError(`a request must fit into one datagram: over UDP values have at most ${most} bytes`);
  }
  for (const { name, words = [] } of workload.operations) {
    const bytes = maxCommandBytes(words, keyBytes(workload), largest);
    if (bytes > MAX_DATAGRAM_REQUEST) {
      throw new UsageError(`a request must fit into one datagram: ${name} may have ${bytes} bytes, which is too much`);
    }
  }
}

/** Repeating the files to fill a value would make it compress better than real data. */
function checkFiles(workload: Workload): void {
  const { files } = workload;
  const largest = largestValue(workload);
  if (files === undefined || largest <= files.contents.length) return;
  throw new UsageError(
    `the ${files.contents.length} bytes in '${files.folder}' are too few for a value of ${largest}: add files, or give a smaller --value-size or --value-size files`,
  );
}

function checkHttp({ target, workload, preload }: Plan, values: CommonValues): void {
  if (workload.operations.some(({ kind }) => kind === 'scan'))
    throw new UsageError('http has no scan: ycsb-e needs redis or memcached');
  const commands = values.command === undefined ? values.mix && '--mix' : '--command';
  if (commands !== undefined && target.path !== KEYS_PATH) {
    throw new UsageError(`${commands} names the path itself: leave it out of the URL`);
  }
  if (isFixedPath(target)) {
    const asked = FOR_KEYS.find(([key]) => values[key] !== undefined)?.[1];
    if (asked !== undefined || preload)
      throw new UsageError(`${asked ?? '--preload'} needs a {key} in the URL's path, which is always the same`);
  }
  if (workload.ttl !== undefined && target.path !== KEYS_PATH) {
    const advice = values.ttl === undefined ? 'give --ttl none' : 'other servers each have their own way';
    throw new UsageError(`--ttl works with ringshard's own REST API only: ${advice}`);
  }
}

const FOR_KEYS = [
  ['workload', '--workload'],
  ['ratio', '--ratio'],
  ['tests', '-t'],
  ['verify', '--verify'],
  ['preload', '--preload'],
] as const;

function checkCluster({ workload }: Plan): void {
  const oneSlot = /\{[^}]+\}/.test(workload.keyPrefix);
  if (!oneSlot && workload.operations.some(({ kind }) => kind === 'scan')) {
    throw new UsageError("a cluster can't scan: the keys lie in different slots, unless --key-prefix has a {tag}");
  }
}

function hasCommands({ operations }: Workload): boolean {
  return operations.some(({ kind }) => kind === 'command');
}

function keyBytes({ keyPrefix, keyDigits }: Workload): number {
  return Buffer.byteLength(keyPrefix) + keyDigits;
}
