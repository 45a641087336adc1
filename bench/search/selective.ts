/** Whether a selective query costs the same in a large index as in a small one. */
import { Random } from '../../test/support/random.js';
import { countText } from '../support/format.js';
import type { Reply } from '../support/resp-client.js';
import { rotated } from '../support/rounds.js';
import { addCost, type Context, ringshard, type Subject, withSubjects } from './subject.js';

const MATCHES = 10;

export function measureTag({ options, metrics }: Context): Promise<void> {
  const { tagged, rounds } = options;
  const requests = options.queries * 100;
  const row = { id: 'tag', group: `A TAG query with ${MATCHES} matches`, label: countText(tagged, 'document') };
  const tagsOf = ({ server }: Subject) => Math.ceil(tagged / MATCHES / (server.name === 'tenth' ? 10 : 1));
  const random = new Random(1);

  async function search(subject: Subject): Promise<void> {
    for (let i = 0; i < requests; i++) {
      const [total] = (await subject.call('FT.SEARCH', 'index', `@tag:{t${random.below(tagsOf(subject))}}`)) as Reply[];
      if (total !== MATCHES) throw new Error(`a tag has ${total} matches`);
    }
  }

  return withSubjects([ringshard('tenth'), ringshard()], async (subjects) => {
    for (const subject of subjects) {
      const tags = tagsOf(subject);
      await subject.call('FT.CREATE', 'index', 'PREFIX', 1, 'doc:', 'SCHEMA', 'tag', 'TAG');
      await subject.write(0, tags * MATCHES, (i) => ['HSET', `doc:${i}`, 'tag', `t${i % tags}`]);
      await subject.expectIndexed(tags * MATCHES);
      await search(subject);
    }
    for (let round = 0; round < rounds; round++) {
      for (const subject of rotated(subjects, round))
        addCost(metrics, row, subject.server.name, round, await subject.cost(requests, () => search(subject)));
    }
  });
}
