import { expect, it } from 'vitest';
import { ReplyError } from '../../../../src/acceptor/clients/in-process/reply-parser.js';
import { Unreachable } from '../../../../src/coordinator/partition/links/links.js';
import { assertOthersAgree } from '../../../../src/coordinator/partition/membership/lost-group.js';
import type { OwnGroup } from '../../../../src/coordinator/partition/membership/own-group.js';
import type { GroupView, View } from '../../../../src/coordinator/partition/plan/view.js';

/** Asks about the group of node `lost`. The other nodes fail as given. */
function askWith(failures: Readonly<Record<string, Error>>): Promise<void> {
  const groups = ['lost', 'a', 'b'].map((name) => ({ id: name, nodes: [{ name, peerAddress: `${name}:1` }] }));
  const callNode = async ({ name }: { readonly name: string }) =>
    name in failures ? Promise.reject(failures[name]) : 'OK';
  const view = { groups } as unknown as View;
  return assertOthersAgree(
    { links: { callNode, times: { answerMs: 1000 } } } as unknown as OwnGroup,
    view,
    view.groups[0] as GroupView,
  );
}

it('one node that reaches a group keeps it from being forgotten', async () => {
  const reason = 'group lost is not lost: node lost answers node b';
  await expect(askWith({ b: new ReplyError(`ERR ${reason}`) })).rejects.toThrow(reason);
});

it('nodes that are down, or give another error, have no say', async () => {
  await expect(
    askWith({ a: new Unreachable('refused'), b: new ReplyError('ERR syntax error') }),
  ).resolves.toBeUndefined();
});
