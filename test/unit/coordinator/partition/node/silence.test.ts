import { expect, it } from 'vitest';
import { Liveness } from '../../../../../src/coordinator/partition/links/liveness.js';
import { SilenceWatch, type Wait } from '../../../../../src/coordinator/partition/links/silence.js';

interface Story {
  readonly wait?: Wait;
  readonly led?: boolean;
  readonly leads?: boolean;
  readonly answers?: boolean;
  readonly isRelay?: boolean;
  readonly stallMs?: number;
  readonly dialMs?: number;
  readonly bytesPerReview?: number;
}

/** The review in which a waiting connection and an idle one are ended, if any. */
async function play({
  wait = 'owed',
  led = true,
  leads = false,
  answers = false,
  isRelay = false,
  dialMs = 1,
  stallMs = 0,
  bytesPerReview = 0,
}: Story) {
  let review = 0;
  const ended: number[] = [];
  const liveness = new Liveness(() => review * 100 + (review > 3 ? stallMs : 0), 100);
  const watch = new SilenceWatch({
    liveness,
    leads: () => (review === 0 ? led : leads),
    probe: (address) => (answers ? liveness.noteAnswer(address) : liveness.noteAsked(address)),
    times: () => ({ replacedMs: 800, unreachableMs: 2100 }),
  });
  const common = { address: { host: 'node', port: 1 }, dialMs, end: () => ended.push(review) };
  watch.add({ ...common, isReplaceable: isRelay, wait: () => wait, bytesRead: () => review * bytesPerReview });
  watch.add({ ...common, isReplaceable: false, wait: () => 'none', bytesRead: () => 0 });
  for (review = 1; review < 50; review++) await watch.review();
  return ended;
}

it.each<[string, Story, number[]]>([
  ['a silent former leader', {}, [10, 10]],
  ['one that a client is blocked at', { wait: 'patient' }, [10, 10]],
  ['a distant one', { dialMs: 700 }, [16, 16]],
  ["a silent follower with clients' requests", { led: false, isRelay: true }, [10, 10]],
  ['a follower that was asked on purpose', { led: false }, []],
  ['a leader that nobody has replaced', { leads: true }, [23, 23]],
  ['one that a client is blocked at, and leads', { leads: true, wait: 'patient' }, []],
  ['a former leader, while this node is stalled', { stallMs: 60_000 }, [10, 10]],
  ['a leader that has handed over', { answers: true }, []],
  ['one that sends a long reply', { bytesPerReview: 1 }, []],
])('%s', async (_, story, ended) => {
  expect(await play(story)).toEqual(ended);
});
