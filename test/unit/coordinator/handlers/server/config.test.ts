import { describe, expect, it } from 'vitest';
import type { Answer, CommandContext } from '../../../../../src/acceptor/clients/handler.js';
import { SerialQueue } from '../../../../../src/acceptor/scheduling/serial-queue.js';
import { Slices } from '../../../../../src/acceptor/scheduling/slices.js';
import { configOf, LiveConfig } from '../../../../../src/config/index.js';
import { CONFIG_HANDLERS } from '../../../../../src/coordinator/handlers/server/config.js';
import { Failure, OK } from '../../../../../src/rings/messages/value.js';

const config = new LiveConfig(configOf({}).config);

async function run(name: string, ...words: string[]): Promise<Answer> {
  const server = { config, log: { warning() {} }, slices: new Slices(), access: { changes: new SerialQueue() } };
  const context = { server, client: { isLocal: true }, words };
  return CONFIG_HANDLERS[`config|${name}`]?.(context as unknown as CommandContext<never>) ?? null;
}

describe('CONFIG', () => {
  it('sets and gets several options', async () => {
    expect(await run('set', 'timeout', '7', 'slowlog-max-len', '3')).toBe(OK);
    expect(await run('get', 'timeout', 'slowlog-max-*', 'nope')).toEqual(
      new Map([
        ['timeout', '7'],
        ['slowlog-max-len', '3'],
      ]),
    );
  });

  it('refuses a name without a value', async () => {
    expect(await run('set', 'timeout', '1', 'maxclients')).toEqual(new Failure('ERR syntax error'));
  });

  it('says why an option was refused, and changes none of the others', async () => {
    const before = config.current.timeout;
    expect(await run('set', 'timeout', '99', 'port', '1')).toEqual(
      new Failure("ERR CONFIG SET failed (possibly related to argument 'port') - can't set immutable config"),
    );
    expect(await run('set', 'timeout', '99', 'nope', '1')).toEqual(
      new Failure("ERR Unknown option or number of arguments for CONFIG SET - 'nope'"),
    );
    expect(config.current.timeout).toBe(before);
  });

  it('fails to rewrite without a configuration file', async () => {
    expect(await run('rewrite')).toEqual(new Failure('ERR The server is running without a config file'));
  });
});
