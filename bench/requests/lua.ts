/** Scripts that spend their time in Lua, each with its exact reply. */
import { shaOf, VALUE, type Workload } from '../support/workloads.js';

function lua(name: string, result: number, script: string, argument = ''): Workload {
  const sha = shaOf(script);
  const commands: Workload['commands'] = (key) => [['EVALSHA', sha, '1', key(), argument]];
  return {
    name: `scripts/${name}`,
    script,
    commands,
    reply: `:${result}\r\n`,
    connections: 4,
    depth: 1,
    share: 1 / 200,
  };
}

/** About 10 kB. */
const DOCUMENT = JSON.stringify(
  Array.from({ length: 100 }, (_, id) => ({
    id,
    name: `user ${id}`,
    email: `user${id}@example.com`,
    score: id + 0.25,
    active: id % 2 === 0,
    tags: ['a', 'bc'],
  })),
);

export const LUA_WORKLOADS: readonly Workload[] = [
  lua(
    'calls',
    500 * VALUE.length,
    `local bytes = 0
     for i = 1, 500 do
       bytes = bytes + #redis.call('GET', KEYS[1])
       redis.call('SET', KEYS[1], ARGV[1])
     end
     return bytes`,
    VALUE,
  ),
  lua(
    'loops',
    60_000,
    `local function weight(n) if n % 2 == 0 then return n % 5 else return 4 end end
     local sum = 0
     for i = 1, 20000 do sum = sum + weight(i) end
     return sum`,
  ),
  lua(
    'tables',
    500_500,
    `local rows, totals, sum = {}, {}, 0
     for i = 1, 1000 do table.insert(rows, { id = i, group = 'g' .. i % 50 }) end
     for _, row in ipairs(rows) do totals[row.group] = (totals[row.group] or 0) + row.id end
     for _, total in pairs(totals) do sum = sum + total end
     return sum`,
  ),
  lua(
    'strings',
    500 * 15 - 1,
    `local parts = {}
     for i = 100, 599 do parts[#parts + 1] = 'job:' .. i .. string.format('=%06d', i) end
     return #table.concat(parts, ','):upper():gsub(':', '/')`,
  ),
  lua('cjson', DOCUMENT.length, 'return #cjson.encode(cjson.decode(ARGV[1]))', DOCUMENT),
  lua(
    'cmsgpack',
    5050,
    `local job, sum = { name = 'resize', opts = { attempts = 3, delay = 1.5, tags = { 'a', 'bc' } } }, 0
     for i = 1, 100 do
       job.id = i
       sum = sum + cmsgpack.unpack(cmsgpack.pack(job)).id
     end
     return sum`,
  ),
];
