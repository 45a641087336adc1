import { expect, it } from 'vitest';
import type { Config } from '../../../../src/config/index.js';
import {
  describeSecrets,
  type JoinRequest,
  sharesSecret,
} from '../../../../src/coordinator/partition/membership/join-protocol.js';

const node = (clusterSecret: string, clusterOldSecret = '', clusterSecretOptional = false) =>
  ({ clusterSecret, clusterOldSecret, clusterSecretOptional }) as Config;
const joins = (asking: Config, asked: Config) =>
  sharesSecret(asked, { name: 'n', secret: describeSecrets(asking, 'n') } as JoinRequest);

it.each([
  [node(''), node(''), true],
  [node('x'), node('y', 'x'), true],
  [node('x', '', true), node(''), true],
  [node('x'), node(''), false],
  [node('x'), node('y'), false],
])('lets a node join only if the peer port would let it in: %j, %j', (one, other, isAccepted) => {
  expect([joins(one, other), joins(other, one)]).toEqual([isAccepted, isAccepted]);
});
