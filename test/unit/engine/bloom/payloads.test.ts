/** Module values in DUMP payloads and files, with Bloom filters as the example. */
import { expect, it } from 'vitest';
import { MODULE_UNFINISHED } from '../../../../src/engine/layout/modules.js';
import { RDB_FOOTER } from '../../../../src/engine/layout/rdb.js';
import { BAD_FORMAT, dump, expectDamageHandled, fileOf } from '../../../support/payloads.js';
import { codecEngine, decodeFile } from '../../../support/snapshot.js';
import { Stack } from '../../../support/stack.js';
import { checkValues, expectNoLeak, names } from '../../../support/values.js';

const FOOTER = Buffer.from('09000000000000000000', 'hex');
/** DUMP of Redis 8.8 after `BF.ADD k a`. */
const OF_REDIS = Buffer.concat([
  Buffer.from(
    '07813016e5a289bef8040201020102050202024064047b14ae47e17a743f020804e9862fb2350e2640024480020005c3364090010000e00a' +
      '000010e001130002e0010ae005000040e0000e0008e00009e008000001c0110020c008e008000004e00011008020090000020100',
    'hex',
  ),
  FOOTER,
]);
/** The byte of a payload that has the tag, or the version of Redis's encoding. */
const TAG = 9;

async function ownPayload(stack: Stack): Promise<Buffer> {
  // Its first layer has a bitmap, and its second a list of offsets.
  await stack.line(`BF.INSERT k CAPACITY 4 EXPANSION 20 ITEMS ${names('', 5).join(' ')}`);
  return Buffer.concat([(await dump(stack, 'k')).subarray(0, -RDB_FOOTER), FOOTER]);
}

function changed(payload: Buffer, at: number, byte: number): Buffer {
  return Buffer.from(payload).fill(byte, at, at + 1);
}

it('keeps its stored format', async () => {
  expect((await ownPayload(new Stack())).toString('hex')).toBe(
    '0781ae29e0b216ab7401054050000000000000000002000000140001007b14ae47e17a743f080000000100000008000000040000000400' +
      '0000000000007b14ae47e17a643f80000000020000000900000050000000010000000800000005000510000000000000000108f8e2409c' +
      '8a505c0500051a00000000000000028101d40101006a011f019a033503ba02f20205000009000000000000000000',
  );
});

it("converts Redis's payload", async () => {
  const stack = new Stack();
  expect(await stack.ask('RESTORE', 'converted', 0, OF_REDIS)).toBe('+OK\r\n');
  expect(await stack.line('BF.MEXISTS converted a b')).toBe('*2\r\n:1\r\n:0\r\n');
  await stack.line('BF.ADD k a');
  expect(await stack.line('BF.DEBUG converted')).toBe(await stack.line('BF.DEBUG k'));
  // The first chunk has Redis's length only if Redis would find the filter's items.
  expect(await stack.line('BF.SCANDUMP converted 0')).toMatch(/^\*2\r\n:1\r\n\$73\r/);
  expect(await stack.line('BF.SCANDUMP k 0')).toMatch(/^\*2\r\n:1\r\n\$74\r/);
});

it('refuses and skips the values of other modules and versions', async () => {
  const stack = new Stack();
  const own = await ownPayload(stack);
  for (const payload of [
    changed(OF_REDIS, 4, 0),
    changed(OF_REDIS, TAG, 5),
    changed(own, TAG, 0x11),
    changed(own, TAG, 15),
  ]) {
    expect(await stack.ask('RESTORE', 'other', 0, payload)).toMatch(/^-ERR the payload is a module's value/);
    expect(decodeFile(codecEngine(), fileOf(payload), { chunkBytes: 1 }).keys).toEqual([]);
  }
  expect(await stack.ask('RESTORE', 'other', 0, changed(own, TAG, 1 | MODULE_UNFINISHED))).toBe(BAD_FORMAT);
  for (const { exports } of stack.shards) exports.setLevel(7);
  expect(await stack.ask('RESTORE', 'other', 0, own)).toMatch(/^-FEATURELEVEL /);
});

it('decodes a file whatever its chunks', async () => {
  for (const payload of [await ownPayload(new Stack()), OF_REDIS]) {
    const [whole, ...others] = [1000, 1, 7].map(
      (chunkBytes) => decodeFile(codecEngine(), fileOf(payload), { chunkBytes }).keys,
    );
    expect(whole).toMatchObject([{ type: 'module' }]);
    expect(others).toEqual([whole, whole]);
  }
});

it.each(['our', "Redis's"])('survives any damage to %s payload', { timeout: 60_000 }, async (whose) => {
  const stack = new Stack();
  const intact = whose === 'our' ? await ownPayload(stack) : OF_REDIS;
  // Damage to the id makes it another module's value, which has its own error.
  await expectDamageHandled(codecEngine(), intact, TAG + 1);
  for (let bit = (TAG + 1) * 8; bit < (intact.length - RDB_FOOTER) * 8; bit++) {
    const flipped = changed(intact, bit >> 3, (intact[bit >> 3] as number) ^ (1 << (bit & 7)));
    if ((await stack.ask('RESTORE', 'f', 0, flipped, 'REPLACE')) === BAD_FORMAT) continue;
    const [added, found] = await stack.askAll(
      ['BF.ADD', 'f', 'new'],
      ['BF.EXISTS', 'f', 'new'],
      ['BF.SCANDUMP', 'f', 1],
    );
    if (added?.startsWith(':')) expect(found, `bit ${bit}`).toBe(':1\r\n');
    checkValues(stack);
  }
  await expectNoLeak(stack);
});
