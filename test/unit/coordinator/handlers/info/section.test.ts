import { describe, expect, it } from 'vitest';
import { SECTIONS } from '../../../../../src/coordinator/handlers/info/index.js';
import { SectionText, selectSections } from '../../../../../src/coordinator/handlers/info/section.js';

/** The default sections of Redis 7.2. */
const DEFAULT = [
  'Server',
  'Clients',
  'Memory',
  'Persistence',
  'Stats',
  'Replication',
  'CPU',
  'Modules',
  'Errorstats',
  'Cluster',
  'Keyspace',
];

function titles(...words: string[]): string[] {
  return selectSections(words, SECTIONS).map(({ title }) => title);
}

describe('selectSections', () => {
  it('selects the default sections for no argument or "default"', () => {
    expect(titles()).toEqual(DEFAULT);
    expect(titles('default')).toEqual(DEFAULT);
  });

  it('selects every section for "all" or "everything"', () => {
    expect(titles('all')).toHaveLength(SECTIONS.length);
    expect(titles('everything')).toHaveLength(SECTIONS.length);
    expect(titles('all', 'nope')).toHaveLength(SECTIONS.length);
  });

  it('uses a fixed order, drops duplicates and ignores case', () => {
    expect(titles('keyspace', 'CPU', 'cpu', 'Server')).toEqual(['Server', 'CPU', 'Keyspace']);
    expect(titles('commandstats', 'default')).toEqual([...DEFAULT.slice(0, 8), 'Commandstats', ...DEFAULT.slice(8)]);
  });

  it('accepts module_list as an alias of modules', () => {
    expect(titles('module_list', 'modules')).toEqual(['Modules']);
  });

  it('ignores unknown names', () => {
    expect(titles('nope')).toEqual([]);
    expect(titles('')).toEqual([]);
    expect(titles('nope', 'cluster')).toEqual(['Cluster']);
  });
});

it('renders the present fields of a section, whatever it had before', () => {
  const cases = [
    [{}, ''],
    [{ x: 1 }, 'x:1\r\n'],
    [{ y: 1 }, 'y:1\r\n'],
    [{ x: 1, y: 'two' }, 'x:1\r\ny:two\r\n'],
    [{ x: 2, y: ['a', 'b'] }, 'x:2\r\ny:a\r\ny:b\r\n'],
  ] as const;
  const text = new SectionText('A');
  for (const [fields, lines] of cases.flatMap((first) => cases.flatMap((second) => [first, second])))
    expect(text.render(fields)).toBe(`# A\r\n${lines}`);
});
