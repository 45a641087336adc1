/** Formats a violation: the longest valid order, the operation that cannot be linearized, and a timeline. */
import { type Moment, momentsOf, NEVER, type Operation } from './history.js';
import type { Model } from './model.js';
import type { Placed } from './search.js';

/** Only this many of the latest operations are shown. */
const SHOWN_MAX = 24;
/** Width of the timeline in characters. */
const WIDTH = 56;

export function explain<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  placed: Placed<State>,
  stuck: number,
): string {
  const order: string[] = [];
  for (let at: Placed<State> | undefined = placed; at?.before !== undefined; at = at.before) {
    const { client } = operations[at.operation] as Operation<Input, Output>;
    order.push(`  ${label(model, operations, at.operation)} (client ${client}), then ${model.stateText(at.state)}`);
  }
  const hidden = order.length - SHOWN_MAX;
  const { client, key } = operations[stuck] as Operation<Input, Output>;
  return [
    `not linearizable: key ${key}: nowhere can ${label(model, operations, stuck)} (client ${client}) have taken effect`,
    `the longest order before it (${order.length} operations, from ${model.stateText(model.initial)}):`,
    ...(hidden > 0 ? [`  ... ${hidden} before`] : []),
    ...order.slice(0, SHOWN_MAX).reverse(),
    'what overlapped (* the one that does not fit, ..? outcome unknown):',
    ...draw(model, operations, stuck),
  ].join('\n');
}

function label<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  index: number,
): string {
  const { input, output } = operations[index] as Operation<Input, Output>;
  return `${model.inputText(input)}: ${output === undefined ? '?' : model.outputText(output)}`;
}

/** Draws the latest operations called before the stuck one returned, one per line in call order. */
function draw<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  stuck: number,
): string[] {
  const end = (operations[stuck] as Operation<Input, Output>).returnedAt;
  const shown = operations
    .map((operation, index) => ({ operation, index }))
    .filter(({ operation }) => operation.calledAt <= end)
    .sort((a, b) => Math.min(end, a.operation.returnedAt) - Math.min(end, b.operation.returnedAt))
    .slice(-SHOWN_MAX)
    .sort((a, b) => a.operation.calledAt - b.operation.calledAt);
  const chosen = shown.map(({ operation }) => operation);
  const moments = momentsOf(chosen).filter(({ time }) => time <= end);
  const column = (operation: number, kind: Moment['kind']) => {
    const place = moments.findIndex((moment) => moment.operation === operation && moment.kind === kind);
    return place === -1 ? WIDTH : Math.floor((place * (WIDTH - 1)) / Math.max(1, moments.length - 1));
  };
  return shown.map(({ operation, index }, i) => {
    const from = column(i, 'call');
    const to = column(i, 'return');
    const body = operation.returnedAt === NEVER ? '.' : '-';
    const tail = to === WIDTH ? (operation.returnedAt === NEVER ? '?' : '-') : '|';
    const line = `${' '.repeat(from)}|${body.repeat(Math.max(0, to - from - 1))}${tail}`.padEnd(WIDTH + 1);
    return `${index === stuck ? '*' : ' '} client ${String(operation.client).padEnd(3)} ${line} ${label(model, operations, index)}`;
  });
}
