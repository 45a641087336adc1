/**
 * The script behind edit.ts. A script is atomic in every mode, also in the leaderless database, which has no WATCH.
 *
 * ARGV has the plan as JSON, and then the words of the checks and of the writes. A check's last word is what it expects.
 * The reply is the number of the first check that fails, from 1, or else an array with the last write's reply.
 */
export const EDIT_SCRIPT = `
local key, plan, at = KEYS[1], cjson.decode(ARGV[1]), 2

local function take(count)
  at = at + count
  return unpack(ARGV, at - count, at - 1)
end

-- SET with KEEPTTL keeps the tags, but neither memcached's flags nor a stale mark.
local function amend(value)
  local _, flags, stale, isOutdated, tags = unpack(redis.call('CACHE.ENTRY', key))
  if flags == 0 and isOutdated == 0 then return redis.pcall('SET', key, value, 'KEEPTTL') end
  local words, expiry = {'CACHE.SET', key, value, 'MCFLAGS', flags}, redis.call('PEXPIRETIME', key)
  local function add(...) for _, word in ipairs({...}) do table.insert(words, word) end end
  if expiry > 0 then add('PXAT', expiry - stale) end
  if expiry > 0 and stale > 0 then add('STALE', stale) end
  if isOutdated == 1 then add('OUTDATED') end
  if #tags > 0 then add('TAGS', unpack(tags)) end
  return redis.pcall(unpack(words))
end

for i, check in ipairs(plan.checks) do
  local reply, expected = redis.pcall(take(check.words)), take(1)
  if type(reply) == 'table' and reply.err then
    -- The type or a consumer group has changed. Any other error is for the user to read.
    return (reply.err:find('^WRONGTYPE') or reply.err:find('^NOGROUP')) and i or reply
  end
  for _, index in ipairs(check.at) do reply = type(reply) == 'table' and reply[index + 1] end
  if type(reply) == 'table' then reply = reply.ok end
  if check.isNumber then reply, expected = reply and tonumber(reply), tonumber(expected) end
  if check.isMissing then expected = false end
  if (reply or false) ~= expected then return i end
end

local reply = false
for _, write in ipairs(plan.writes) do
  if write.amends then reply = amend((select(3, take(write.words)))) else reply = redis.pcall(take(write.words)) end
  if type(reply) == 'table' and reply.err then return reply end
end
return {reply}
`;
