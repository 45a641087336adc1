/** Commands on positions, which are stored in sorted sets. */
import { type KeySpec, keyAt, oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const EACH = 'O(log N) for each member given';
const NEAR = 'O(log N + M log M) for M members near the area';

const POSITION = 'longitude:double latitude:double';
const UNIT = 'unit: M | KM | FT | MI';
const DETAILS = '[WITHCOORD] [WITHDIST] [WITHHASH]';
const ORDER = '[order: ASC | DESC]';
const COUNT = '[count-block: COUNT count:integer [ANY]]';
const RADIUS = `radius:double (${UNIT}) ${DETAILS} ${COUNT} ${ORDER}`;
const STORE = '[store: STORE storekey<key>:key | STOREDIST storedistkey<key>:key]';
const AROUND =
  `(from: FROMMEMBER member | FROMLONLAT (fromlonlat: ${POSITION})) ` +
  `(by: (circle: BYRADIUS radius:double (${UNIT})) | (box: BYBOX width:double height:double (${UNIT})))`;
const POLYGON = `BYPOLYGON num-vertices:integer (first: ${POSITION}) (second: ${POSITION}) (others: ${POSITION})...`;
const SEARCH = `(area: (around: ${AROUND}) | (polygon: ${POLYGON})) ${ORDER} ${COUNT}`;

const OUTDATED = { since: '6.2.0', replacedBy: '`GEOSEARCH` and `GEOSEARCHSTORE`' };

/** The source, and the destination among the options from that position on. */
function radiusKeys(options: number): readonly KeySpec[] {
  const keyword = { word: 'store', alternative: 'storedist', options: [] };
  return [keyAt(1, 'RO', 'access'), { ...keyAt(options, 'OW', 'update'), keyword }];
}

// biome-ignore format: a table
export const GEO: readonly CommandSpec[] = [
  {
    name: 'geoadd', arity: -5, group: 'geo', since: '3.2.0', place: 'shard',
    summary: 'Sets the positions of members, and returns how many are new.', complexity: EACH,
    syntax: `key [condition: NX | XX] [CH] (data: ${POSITION} member)...`,
    flags: ['write', 'denyoom'], categories: ['geo'], keys: oneKey('RW', 'update'),
  },
  {
    name: 'geopos', arity: -2, group: 'geo', since: '3.2.0', place: 'shard',
    summary: 'Gives the longitude and latitude of each member.', complexity: EACH, syntax: 'key [member...]',
    flags: ['readonly'], categories: ['geo'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'geohash', arity: -2, group: 'geo', since: '3.2.0', place: 'shard',
    summary: 'Gives the standard geohash of each member.', complexity: EACH, syntax: 'key [member...]',
    flags: ['readonly'], categories: ['geo'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'geodist', arity: -4, group: 'geo', since: '3.2.0', place: 'shard',
    summary: 'Tells how far apart two members are.', complexity: 'O(log N)', syntax: `key member1 member2 [${UNIT}]`,
    flags: ['readonly'], categories: ['geo'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'geosearch', arity: -7, group: 'geo', since: '6.2.0', place: 'shard',
    summary: 'Lists the members within a circle, box or polygon.', complexity: NEAR, syntax: `key ${SEARCH} ${DETAILS}`,
    flags: ['readonly'], categories: ['geo'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'geosearchstore', arity: -8, group: 'geo', since: '6.2.0', place: 'shard',
    summary: 'Stores the members within a circle, box or polygon, with their positions or distances.', complexity: NEAR,
    syntax: `destination:key source:key ${SEARCH} [STOREDIST]`,
    flags: ['write', 'denyoom'], categories: ['geo'], keys: [keyAt(1, 'OW', 'update'), keyAt(2, 'RO', 'access')],
  },
  {
    name: 'georadius', arity: -6, group: 'geo', since: '3.2.0', place: 'shard', deprecated: OUTDATED,
    summary: 'Lists or stores the members around a position.', complexity: NEAR,
    syntax: `key ${POSITION} ${RADIUS} ${STORE}`,
    flags: ['write', 'denyoom', 'movablekeys'], categories: ['geo'], keys: radiusKeys(6),
  },
  {
    name: 'georadius_ro', arity: -6, group: 'geo', since: '3.2.10', place: 'shard', deprecated: OUTDATED,
    summary: 'Lists the members around a position.', complexity: NEAR, syntax: `key ${POSITION} ${RADIUS}`,
    flags: ['readonly'], categories: ['geo'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'georadiusbymember', arity: -5, group: 'geo', since: '3.2.0', place: 'shard', deprecated: OUTDATED,
    summary: 'Lists or stores the members around a member.', complexity: NEAR, syntax: `key member ${RADIUS} ${STORE}`,
    flags: ['write', 'denyoom', 'movablekeys'], categories: ['geo'], keys: radiusKeys(5),
  },
  {
    name: 'georadiusbymember_ro', arity: -5, group: 'geo', since: '3.2.10', place: 'shard', deprecated: OUTDATED,
    summary: 'Lists the members around a member.', complexity: NEAR, syntax: `key member ${RADIUS}`,
    flags: ['readonly'], categories: ['geo'], keys: oneKey('RO', 'access'),
  },
];
