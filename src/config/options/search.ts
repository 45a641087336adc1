/** Options for FT.SEARCH. */

import { anyWords } from '../types/accepted.js';
import { effective } from './option.js';

export const isBm25 = (scorer: string): boolean => scorer.toUpperCase() === 'BM25STD';

const problemOf = (scorer: string): string | undefined =>
  scorer === '' || isBm25(scorer) ? undefined : 'only BM25STD can be made the default';

export const SEARCH = {
  // A file of Redis may name another scorer, and must still start the server.
  'search-default-scorer': effective(
    { ...anyWords(), placeholder: '<scorer>' },
    {
      default: '',
      defaultText: 'words are counted',
      summary: 'BM25STD ranks the text results of a search without SCORER as Redis does',
      live: true,
      refuse: (scorer, when) => (when === 'live' ? problemOf(scorer) : undefined),
      note: problemOf,
    },
  ),
};
