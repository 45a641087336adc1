/** Options for FT.SEARCH. */

import { anyWords } from '../types/accepted.js';
import { effective } from './option.js';

export const SEARCH = {
  'search-default-scorer': effective(
    { ...anyWords(), placeholder: '<scorer>' },
    {
      default: 'BM25STD',
      summary: 'ranks the text results of a search without SCORER; any other is refused',
      live: true,
      refuse: (scorer) => (/^(BM25STD)?$/i.test(scorer) ? undefined : 'only BM25STD can be the default'),
    },
  ),
};
