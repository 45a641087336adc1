/** One-line warnings about the reliability of a sweep's results. */
import { relativeDeviation } from '../model/goodness.js';
import { ignoredRate } from '../model/knee.js';
import { responseAt } from '../model/queueing.js';
import { throughputAt } from '../model/scalability.js';
import { plural, rateText, shareText } from '../show/numbers.js';
import type { SweepResult } from './result.js';

/** A model fits poorly if its R² is below this and its deviation is above DEVIATION_MAX. */
const R_SQUARED_MIN = 0.8;
/** Needed because R² is meaningless for nearly constant values. */
const DEVIATION_MAX = 0.05;
/** A modelled ceiling above this multiple of the measured maximum is flagged as a guess. */
const REACH_MAX = 1.5;
/** Above this utilisation of its busiest thread, the generator may be the bottleneck. */
const BUSY = 0.9;

export function warningsOf(result: SweepResult): string[] {
  return [
    ...scalabilityWarnings(result),
    ...generatorWarnings(result),
    ...rateWarnings(result),
    ...queueWarnings(result),
  ];
}

function scalabilityWarnings({ scalability: fit, scaling }: SweepResult): string[] {
  if (fit === undefined) return [];
  const answered = scaling.filter(({ throughput }) => throughput > 0);
  const measured = answered.map(({ throughput }) => throughput);
  const modelled = answered.map(({ connections }) => throughputAt(fit, connections));
  const bounded = fit.sigma > 0 || fit.kappa > 0;
  const beyond = bounded && fit.peakThroughput > REACH_MAX * Math.max(...measured);
  return [
    ...misfit('scalability', fit.rSquared, relativeDeviation(measured, modelled)),
    ...(beyond
      ? ["the scalability model's ceiling is far beyond what was measured: a guess, try more connections"]
      : []),
  ];
}

function generatorWarnings({ scaling, steps }: SweepResult): string[] {
  const busy = scaling.filter(({ generatorUtilization }) => generatorUtilization > BUSY);
  const [first] = busy;
  const limited = steps.find(({ generatorValid, sustained }) => !generatorValid && !sustained);
  return [
    ...(first === undefined
      ? []
      : [
          `the load generator was ${shareText(first.generatorUtilization)} busy at ${plural(first.connections, 'connection')}: from there on the ceiling may be its own (--threads)`,
        ]),
    ...(limited === undefined
      ? []
      : [`the load generator fell behind at ${rateText(limited.offered)}: the server's knee may be higher`]),
  ];
}

function rateWarnings({ steps }: SweepResult): string[] {
  const ignored = ignoredRate(steps);
  if (ignored === undefined) return [];
  return [`${rateText(ignored)} was not sustained but higher rates were: taken for noise`];
}

function queueWarnings({ queueing: fit, steps, knee }: SweepResult): string[] {
  if (fit === undefined) return [];
  const below = steps.filter(({ offered, sustained }) => sustained && offered < fit.capacity);
  const deviation = relativeDeviation(
    below.map(({ response, latency }) => response ?? latency.mean),
    below.map(({ offered }) => responseAt(fit, offered)),
  );
  const reached = Math.max(knee?.offered ?? 0, ...below.map(({ offered }) => offered));
  const beyond = fit.capacity > REACH_MAX * reached;
  return [
    ...(below.length === 0 ? [] : misfit('queueing', fit.rSquared, deviation)),
    ...(beyond ? ["the queueing model's capacity is far beyond what was sustained: a guess"] : []),
  ];
}

function misfit(name: string, rSquared: number, deviation: number): string[] {
  if (rSquared >= R_SQUARED_MIN || deviation <= DEVIATION_MAX) return [];
  return [`the ${name} model does not describe this: R² ${rSquared.toFixed(2)}, typically ${shareText(deviation)} off`];
}
