import { expect, it } from 'vitest';
import { SilenceWatch, type Wait } from '../../../../../src/coordinator/partition/links/silence.js';

interface Story {
  readonly wait?: Wait;
  readonly led?: boolean;
  readonly leads?: boolean;
  readonly answers?: boolean;
  readonly isRelay?: boolean;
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
  bytesPerReview = 0,
}: Story) {
  let review = 0;
  const ended: number[] = [];
  const watch = new SilenceWatch({
    leads: () => (review === 0 ? led : leads),
    probe: () => (answers ? Promise.resolve(true) : new Promise(() => {})),
    limitMs: () => 800,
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
  ['a leader that nobody has replaced', { leads: true }, []],
  ['a leader that has handed over', { answers: true }, []],
  ['one that sends a long reply', { bytesPerReview: 1 }, []],
])('%s', async (_, story, ended) => {
  expect(await play(story)).toEqual(ended);
});
