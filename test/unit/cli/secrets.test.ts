import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const MAIN = join(import.meta.dirname, '../../../dist/main.js');
const env = { ...process.env, RINGSHARD_PASSWORD: 'hunter2', RINGSHARD_URL: 'redis://:hunter2@127.0.0.1:1' };

it.each(['serve', 'load', 'import', 'export', 'cluster status'])(
  '%s --help shows no secret of the environment',
  (command) => {
    const { stdout } = spawnSync(process.execPath, [MAIN, ...command.split(' '), '--help'], { env, encoding: 'utf8' });
    expect(stdout).toContain('Usage');
    expect(stdout).not.toContain('hunter2');
  },
);
