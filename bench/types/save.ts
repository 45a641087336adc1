/** Extra memory of a save during which every field changes. The disk is stalled, or the save would end first. */
import { setTimeout as sleep } from 'node:timers/promises';
import { infoNumber, OURS, ourCommand } from '../support/contestants.js';
import { call } from '../support/drive.js';
import { countText, type Unit } from '../support/format.js';
import { residentBytes } from '../support/process-stats.js';
import { withClient } from '../support/resp-client.js';
import { withServer } from '../support/servers.js';
import type { Context } from './context.js';
import { store, VALUE } from './data.js';

const STALL_DISK = new URL('./stall-disk.mjs', import.meta.url).href;
const FIELDS = 10_000;
const POLL_MS = 20;
const GIVE_UP_MS = 120_000;

export async function measureSave({ options, metrics }: Context): Promise<void> {
  if (!options.workloads.includes('BGSAVE')) return;
  const keys = Math.ceil((options.elements * 11) / FIELDS);
  const hashes = { prefix: 'hash:', keys, size: FIELDS, nameBytes: 16, value: VALUE };
  await withServer(ourCommand(options.shards, ['--import', STALL_DISK]), async (server) => {
    const resident = (): number => residentBytes(server.pid) ?? Number.NaN;
    const isSaving = async (): Promise<boolean> =>
      (await infoNumber(server, 'persistence', 'rdb_bgsave_in_progress')) === 1;
    const empty = await infoNumber(server, 'memory', 'used_memory');
    await store(server, hashes);
    const data = (await infoNumber(server, 'memory', 'used_memory')) - empty;
    const before = resident();
    await call(server, 'BGSAVE', '+Background saving started\r\n');
    await store(server, { ...hashes, value: VALUE.toUpperCase() }, 'existing');
    if (!(await isSaving())) throw new Error('the save ended before all fields had changed');
    let peak = resident();
    process.kill(server.pid, 'SIGUSR2');
    for (const until = performance.now() + GIVE_UP_MS; await isSaving(); await sleep(POLL_MS)) {
      if (performance.now() > until) throw new Error('the save does not end');
      peak = Math.max(peak, resident());
    }
    const info = await withClient(server.port, (client) => client.info('persistence'));
    if (info.get('rdb_last_bgsave_status') !== 'ok') throw new Error(`the save has failed\n${server.output()}`);
    const group = `A save of ${countText(keys, 'key')} of ${countText(FIELDS, 'field')} (16 + 64 B), stalled until all fields have changed`;
    const add = (id: string, label: string, unit: Unit, value: number): void =>
      metrics.add({ id: `save/${id}`, group, label, unit, better: 'less' }, OURS, 0, value);
    add('data', 'data (used_memory)', 'bytes', data);
    add('resident', 'resident growth / data', 'percent', (100 * (peak - before)) / data);
    add('reported', 'rdb_last_cow_size / data', 'percent', (100 * Number(info.get('rdb_last_cow_size'))) / data);
  });
}
