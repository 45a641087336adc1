/** Scripts that take much memory, stack or compile time. */
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { WIDE } from '../../support/lua/language/large.js';
import { UnitServer } from '../../support/unit-server.js';

let s: UnitServer;
beforeAll(async () => {
  s = await UnitServer.start({ shards: 1, scriptMaxMemory: 16 * 1024 ** 2 });
});
afterAll(() => s.close());

it.each([
  's:rep(2)',
  "('%s%d'):format(s, i)",
  "('ab'):gsub('a', {a = s})",
  'cmsgpack.pack(s)',
  'select(2, pcall(error, s, 2))',
  'redis.error_reply(s)',
  'u + append()',
])('counts the memory of %s before the string is read', async (value) => {
  const source = `local s, t, u = ('x'):rep(2e6), {}
    local function append() u = s u = u .. 1 return setmetatable({}, {__add = function(a) return a end}) end
    for i = 1, 40 do u = '' t[i] = ${value} end return #t`;
  expect(await s.call('EVAL', source, 0)).toMatch(/^-ERR Script exceeded script-max-memory/);
});

it("does not count an earlier script's strings", async () => {
  const source = "return tonumber(('0'):rep(12e6))";
  for (let i = 0; i < 2; i++) expect(await s.call('EVAL', source, 0)).toBe(0);
});

it('has stack for the full depth of the largest frames', async () => {
  const source = `local function f() ${WIDE} f() end return select(2, pcall(f))`;
  expect(await s.call('EVAL', source, 0)).toBe('user_script:5: stack overflow');
});

it.each([
  ['SCRIPT LOAD of many tokens', ['SCRIPT', 'LOAD', 'gcinfo()'.repeat(4000)]],
  ['EVAL of many tokens', ['EVAL', 'gcinfo()'.repeat(4001), 0]],
  ['deep calls', ['EVAL', 'local function f(n) if n > 0 then f(n - 1) end end f(90)', 0]],
])('leaves %s to a thread', async (_, words) => {
  const take = vi.spyOn(s.server.parts.executor.threads, 'take');
  onTestFinished(() => take.mockRestore());
  expect(String(await s.call(...words))).not.toMatch(/^-/);
  expect(take).toHaveBeenCalled();
});
