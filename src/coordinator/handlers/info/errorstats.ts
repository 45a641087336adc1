/** INFO errorstats: error reply counts by error code (the first word). */
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { Fields, Section } from './section.js';

export function errorFields(errors: ReadonlyMap<string, number>): Fields {
  const codes = [...errors.keys()].sort();
  return Object.fromEntries(codes.map((code) => [`errorstat_${code}`, `count=${errors.get(code)}`]));
}

export const ERRORSTATS: Section<StatsParts> = {
  names: ['errorstats'],
  title: 'Errorstats',
  isDefault: true,
  fields: ({ stats }) => errorFields(stats.errors()),
};
