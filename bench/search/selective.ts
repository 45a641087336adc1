/** Whether a selective query costs the same in a large index as in a small one. */
import { Random } from '../../test/support/random.js';
import { countText } from '../support/format.js';
import type { Reply, Words } from '../support/resp-client.js';
import { rotated } from '../support/rounds.js';
import { addCost, type Context, ringshard, type Subject, withSubjects } from './subject.js';

interface Selection {
  readonly label: string;
  /** The arguments of a search for the documents of one of `sets`. */
  words(set: number): Words;
}

/** Each search returns this many documents. They have one tag and one number, and lie in one place. */
const MATCHES = 10;
const PLACES_PER_DEGREE = 20;
const PLACES_PER_ROW = 300;

const placeOf = (set: number): number[] =>
  [set % PLACES_PER_ROW, Math.floor(set / PLACES_PER_ROW)].map((line) => line / PLACES_PER_DEGREE);

export const SELECTIONS: Readonly<Record<string, Selection>> = {
  tag: { label: 'a tag', words: (set) => [`@tag:{t${set}}`] },
  number: { label: 'one number', words: (set) => [`@number:[${set} ${set}]`] },
  radius: { label: 'a radius of 1 km', words: (set) => [`@place:[${placeOf(set).join(' ')} 1 km]`] },
  newest: { label: 'the newest ten', words: () => ['*', 'SORTBY', 'time', 'DESC'] },
};

export function measureSelections({ options, metrics }: Context): Promise<void> {
  const { tagged, rounds } = options;
  const requests = options.queries * 100;
  const group = `Queries with ${MATCHES} results, in ${countText(tagged, 'document')}`;
  const setsOf = ({ server }: Subject) => Math.ceil(tagged / MATCHES / (server.name === 'tenth' ? 10 : 1));
  const random = new Random(1);

  async function search(subject: Subject, { label, words }: Selection): Promise<void> {
    for (let i = 0; i < requests; i++) {
      const reply = (await subject.call('FT.SEARCH', 'index', ...words(random.below(setsOf(subject))))) as Reply[];
      if (reply.length !== 1 + 2 * MATCHES) throw new Error(`${label} has ${reply[0]} matches`);
    }
  }

  async function load(subject: Subject): Promise<void> {
    const sets = setsOf(subject);
    const schema = ['tag', 'TAG', 'number', 'NUMERIC', 'place', 'GEO', 'time', 'NUMERIC'];
    await subject.call('FT.CREATE', 'index', 'PREFIX', 1, 'doc:', 'SCHEMA', ...schema);
    await subject.write(0, sets * MATCHES, (i) => {
      const set = i % sets;
      return ['HSET', `doc:${i}`, 'tag', `t${set}`, 'number', set, 'place', `${placeOf(set)}`, 'time', i];
    });
    await subject.expectIndexed(sets * MATCHES);
  }

  return withSubjects([ringshard('tenth'), ringshard()], async (subjects) => {
    for (const subject of subjects) await load(subject);
    for (const [id, selection] of Object.entries(SELECTIONS)) {
      const row = { id, group, label: selection.label };
      for (const subject of subjects) await search(subject, selection);
      for (let round = 0; round < rounds; round++) {
        for (const subject of rotated(subjects, round))
          addCost(
            metrics,
            row,
            subject.server.name,
            round,
            await subject.cost(requests, () => search(subject, selection)),
          );
      }
    }
  });
}
