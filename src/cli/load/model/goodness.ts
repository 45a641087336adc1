/** Goodness-of-fit measures. */

/**
 * Coefficient of determination: the share of the measured variance that the model explains. 1 is perfect; below 0 the
 * plain mean is a better model. For constant values it is 1 if the model matches them, otherwise 0.
 */
export function rSquared(measured: readonly number[], modelled: readonly number[]): number {
  const mean = measured.reduce((sum, value) => sum + value, 0) / measured.length;
  let residual = 0;
  let total = 0;
  measured.forEach((value, i) => {
    residual += (value - (modelled[i] ?? 0)) ** 2;
    total += (value - mean) ** 2;
  });
  // Tolerance for rounding errors between equal values.
  const tolerance = measured.length * (mean * 1e-9) ** 2;
  if (total <= tolerance) return residual <= tolerance ? 1 : 0;
  return 1 - residual / total;
}

/** Root mean square of the model's relative errors. */
export function relativeDeviation(measured: readonly number[], modelled: readonly number[]): number {
  let sum = 0;
  measured.forEach((value, i) => {
    sum += ((modelled[i] ?? 0) / value - 1) ** 2;
  });
  return Math.sqrt(sum / measured.length);
}
