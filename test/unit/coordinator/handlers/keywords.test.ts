/** The names of Object.prototype's members are not keywords. */
import { describe, expect, it } from 'vitest';
import { ReplyError } from '../../../../src/acceptor/clients/in-process/reply-parser.js';
import { problemOf } from '../../../../src/http/problem.js';
import { Stack } from '../../../support/stack.js';

describe.each(['constructor', '__proto__'])('%s is treated like any unknown word', (word) => {
  it.each([
    'CLIENT KILL ? x',
    'CLIENT KILL TYPE ?',
    'CLIENT LIST TYPE ?',
    'CLIENT TRACKING on ?',
    'DEBUG SHARD 0 ?',
    'DEBUG PROTOCOL ?',
    'CONFIG SET ? 1',
    'CONFIG GET ?',
    'ACL CAT ?',
    'INFO ?',
  ])('in %s', async (request) => {
    const stack = new Stack({ enableDebugCommand: 'yes' });
    const usual = await stack.line(request.replace('?', 'nosuch'));
    expect(await stack.line(request.replace('?', word))).toBe(usual.replace('nosuch', word));
  });

  it('as an error code over HTTP', () => {
    expect(problemOf(new ReplyError(word))?.status).toBe(400);
  });
});
