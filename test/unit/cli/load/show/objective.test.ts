import { expect, it } from 'vitest';
import type { ObjectiveResult, OperationResult } from '../../../../../src/cli/load/result/result.js';
import { rateText } from '../../../../../src/cli/load/show/numbers.js';
import { measuredText } from '../../../../../src/cli/load/show/objective.js';

it.each(['throughput>50k', 'rate>50k'])('shows the value of %s as a rate', (text) => {
  const objective = { text, measured: 60_000 } as ObjectiveResult;
  expect(measuredText(objective, { succeeded: 1 } as OperationResult)).toBe(rateText(60_000));
});
