/** Levenberg-Marquardt: non-linear least squares, here with non-negative parameters. */
import { dot, leastSquares } from './linear.js';

export interface Curve {
  /** The model's error at each point. */
  residuals(parameters: readonly number[]): number[];
  /** The Jacobian: for each parameter, the partial derivatives of the residuals. */
  jacobian(parameters: readonly number[]): number[][];
}

const ROUNDS_MAX = 200;
const DAMPING_START = 1e-3;
const DAMPING_MAX = 1e12;
/** Convergence threshold for the relative error reduction of a step. */
const GAIN_MIN = 1e-12;

/** Descends from `start` to a local minimum. The error never increases. */
export function refine(curve: Curve, start: readonly number[]): readonly number[] {
  let at = start;
  let residuals = curve.residuals(at);
  let error = dot(residuals, residuals);
  let damping = DAMPING_START;
  for (let round = 0; round < ROUNDS_MAX && damping < DAMPING_MAX && error > 0; round++) {
    const next = step(curve, at, residuals, damping);
    if (next === undefined) break;
    const nextResiduals = curve.residuals(next);
    const nextError = dot(nextResiduals, nextResiduals);
    // Negated, so that NaN is rejected too.
    if (!(nextError < error)) {
      damping *= 4;
      continue;
    }
    const gain = (error - nextError) / error;
    at = next;
    residuals = nextResiduals;
    error = nextError;
    damping /= 4;
    if (gain < GAIN_MIN) break;
  }
  return at;
}

/** One step, clamped at zero. A parameter at zero stays fixed if the gradient would push it negative. */
function step(
  curve: Curve,
  at: readonly number[],
  residuals: readonly number[],
  damping: number,
): readonly number[] | undefined {
  const jacobian = curve.jacobian(at);
  const free = at.map((_, i) => i).filter((i) => (at[i] ?? 0) > 0 || dot(jacobian[i] ?? [], residuals) < 0);
  const moves = leastSquares(
    free.map((i) => jacobian[i] ?? []),
    residuals.map((residual) => -residual),
    damping,
  );
  if (moves === undefined) return undefined;
  return at.map((value, i) => (free.includes(i) ? Math.max(0, value + (moves[free.indexOf(i)] ?? 0)) : value));
}
