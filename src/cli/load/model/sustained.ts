/** The tolerance between offered and achieved rate within which a server counts as keeping up. */

/** A smaller relative shortfall is always tolerated. */
const SHORTFALL_MIN = 0.01;
/** Tolerance for Poisson arrivals, in standard deviations of their count. */
const DEVIATIONS = 3;
/** Without a cap, a step with very few requests could never fail. */
const SHORTFALL_MAX = 0.5;

/**
 * The tolerated relative shortfall for a step that offers `requests` requests. The count of Poisson arrivals varies by
 * its square root, that of a constant schedule by one.
 */
export function shortfallAllowed(requests: number, arrivals: 'poisson' | 'constant'): number {
  const samplingError = (arrivals === 'poisson' ? DEVIATIONS * Math.sqrt(requests) : 1) / requests;
  return Math.min(SHORTFALL_MAX, Math.max(SHORTFALL_MIN, samplingError));
}
