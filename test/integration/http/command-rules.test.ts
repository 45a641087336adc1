/** The rules for commands over HTTP apply to the decoded request. */
import { Socket } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { useHttpServer } from '../../support/http-server.js';

const http = useHttpServer({ httpApi: 'read-only' });

describe.each(['utf8', 'base64'] as const)('with %s arguments', (encoding) => {
  function post(path: string, request: string) {
    const [name, ...args] = request.split(' ');
    const words = [name, ...args.map((arg) => Buffer.from(arg).toString(encoding))];
    return http().json('POST', `${path}?encoding=${encoding}`, words);
  }

  it.each([
    ['RAFT SNAPSHOT', 403],
    ['ACL LOG reset', 403],
    ['ACL SETUSER alice', 403],
    ['CONFIG SET timeout 500', 403],
    ['MEMORY PURGE', 403],
    ['EVAL return 0', 403],
    ['EVALSHA abc 0', 403],
    ['FCALL f 0', 403],
    ['SCRIPT FLUSH', 403],
    ['FUNCTION FLUSH', 403],
    ['SCRIPT DEBUG yes', 422],
    ['CLIENT SETNAME a', 422],
    ['GROUP ENTER a', 422],
    ['GROUP LINK a', 422],
  ])('refuses %s', async (request, status) => {
    expect((await post('/v1/commands', request)).status).toBe(status);
    expect((await post('/dashboard/commands', request)).body).toMatchObject({ error: { code: 'REFUSED' } });
  });

  it.each(['ACL LOG', 'ACL LOG 5', 'CONFIG GET timeout', 'CLIENT LIST', 'SLOWLOG LEN', 'EVAL_RO return 0'])(
    'allows %s',
    async (request) => {
      expect((await post('/v1/commands', request)).body).toHaveProperty('result');
    },
  );
});

describe('commands that only local clients may run', () => {
  const open = useHttpServer({ httpWrites: true, protectedMode: false, enableProtectedConfigs: 'local' });
  const commands = [
    ['DEBUG', 'SLEEP', 0],
    ['CONFIG', 'SET', 'dbfilename', 'other.rdb'],
  ];

  it.each(['/v1/commands', '/dashboard/commands'])('%s goes by the address of its caller', async (path) => {
    const post = async () => JSON.stringify((await open().json('POST', path, commands)).body);
    expect(await post()).not.toContain('error');
    // Node's `remoteAddress` cannot be replaced, but the method behind it can.
    const address = vi
      .spyOn(Socket.prototype as never, '_getpeername')
      .mockReturnValue({ address: '192.0.2.1' } as never);
    onTestFinished(() => address.mockRestore());
    expect(await post()).toMatch(/DEBUG command not allowed.*protected/);
  });
});
