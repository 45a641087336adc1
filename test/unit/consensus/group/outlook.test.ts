/** When one of two voters of a partitioned cluster goes on without the other. The simulation has fixed peers. */
import { expect, it } from 'vitest';
import { OutlookWatch } from '../../../../src/consensus/group/outlook.js';
import { Survey } from '../../../../src/consensus/group/survey.js';

const BLANK = { index: 0, term: 0, isBlank: true };
const FULL = { index: 9, term: 1, isBlank: false };

function start(outgoing = []) {
  const node = { now: 0, answers: {}, takeOvers: 0 };
  const status = { leader: '', membership: { voters: ['a', 'b'], outgoing } };
  const raft = { status, mayLead: true, lacksLostEntries: false, takeOver: () => true };
  const monotonic = () => node.now;
  const ask = (to, _body, _until, done) => done(node.answers[to]);
  const survey = new Survey({ id: 'a', status: () => status, own: () => FULL, ask, monotonic });
  const watch = new OutlookWatch({ id: 'a', raft, survey, monotonic, tookOver: () => node.takeOvers++ });
  const live = (ms, leader = '') => {
    for (const until = node.now + ms; node.now < until; node.now += 10) survey.work(leader);
    return watch.review();
  };
  return { node, survey, live };
}

it('takes over when the other voter answers that it is blank', () => {
  const { node, live } = start();
  expect(live(3000)).toBe('alone');
  node.answers.b = BLANK;
  expect([live(200), node.takeOvers]).toEqual(['open', 1]);
});

it.each([
  ['a question of a blank node, which may be late', (survey) => survey.asked('b', { what: 'log', ...BLANK }, () => {})],
  ['a greeting from another log, which may be that of a guest', (survey) => survey.noteForeign('b')],
])('does not take over on %s', (_, hear) => {
  const { node, survey, live } = start();
  live(3000);
  hear(survey);
  expect([live(200), node.takeOvers]).toEqual(['alone', 0]);
});

it('does not take over on an answer from before its last leader', () => {
  const { node, live } = start();
  node.answers.b = BLANK;
  live(2400);
  node.answers.b = undefined;
  live(10, 'a');
  expect([live(2600), node.takeOvers]).toEqual(['alone', 0]);
});

it('does not take over while an outgoing voter has the log', () => {
  const { node, live } = start(['a', 'c']);
  node.answers = { b: BLANK, c: FULL };
  expect([live(3000), node.takeOvers]).toEqual(['alone', 0]);
});
