/** The real gossip among many leaders, in virtual time: what it costs, and that no live group seems down. */
import { setImmediate as drained } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { ReplyError } from '../../../src/acceptor/clients/in-process/reply-parser.js';
import { LOWEST_LEVEL } from '../../../src/config/commands/levels.js';
import { Gossip } from '../../../src/coordinator/partition/gossip.js';
import {
  type ClusterMap,
  findGroup,
  firstMap,
  type Group,
  mergeMaps,
  newGroup,
  withGroup,
} from '../../../src/coordinator/partition/protocol/map.js';
import { checkMap } from '../../../src/coordinator/partition/protocol/parse.js';
import { NOWHERE } from '../../../src/rings/messages/client-address.js';
import { failureTimes, GOSSIP_MS } from '../../../src/rings/messages/trouble.js';
import { Random } from '../../support/random.js';
import { SEED } from '../../support/seed.js';
import { Timeline } from '../timeline.js';

const idOf = (i: number) => (Math.imul(i + 1, 0x85ebca6b) >>> 0).toString(16).padStart(8, '0');

function mapOf(size: number): ClusterMap {
  const first = firstMap('cluster', 3, idOf(0));
  const claims = first.claims.map((_, bin) => ({ owner: idOf(bin % size), epoch: 1 }));
  const nodeOf = (i: number, guest = '') => ({
    name: idOf(i % size),
    peerAddress: `node:1${guest}`,
    address: NOWHERE,
    isVoter: true,
  });
  const groups = Array.from({ length: size }, (_, i) => ({
    ...newGroup(idOf(i)),
    leader: idOf(i),
    nodes: [nodeOf(i), nodeOf(i + 1, `/${idOf(i)}`), nodeOf(i + 2, `/${idOf(i)}`)],
  }));
  return groups.reduce(withGroup, { ...first, claims, groups: [] });
}

class World {
  readonly timeline = new Timeline();
  readonly random = new Random(SEED);
  readonly nodes = new Map<string, Node>();
  bytes = 0;

  constructor(size: number) {
    const map = mapOf(size);
    for (const { id } of map.groups) this.nodes.set(id, new Node(this, id, map, LOWEST_LEVEL));
  }

  async run(ms: number, afterRound = () => {}): Promise<void> {
    for (const end = this.timeline.now + ms; this.timeline.now < end; afterRound()) {
      for (const until = this.timeline.now + GOSSIP_MS / 2; this.timeline.now < until; await drained())
        this.timeline.step();
    }
  }

  /** The requests a second that the busiest node sends or gets. */
  async idleRate(): Promise<number> {
    await this.run(2000);
    for (const node of this.nodes.values()) node.messages = 0;
    await this.run(6000, () => expect(this.seemingDown).toEqual([]));
    return Math.max(...[...this.nodes.values()].map(({ messages }) => messages)) / 6;
  }

  /** The groups that any live node takes for down. */
  get seemingDown(): string[] {
    const live = [...this.nodes.values()].filter(({ isDead }) => !isDead);
    return [...this.nodes.keys()].filter((id) => live.some(({ gossip }) => gossip.reachOf(id) !== 'up'));
  }
}

class Node {
  readonly gossip: Gossip;
  readonly state;
  map: ClusterMap;
  messages = 0;
  isDead = false;

  constructor(world: World, id: string, map: ClusterMap, level: number) {
    const { timeline, random } = world;
    const travel = () => new Promise<void>((resolve) => timeline.after(random.between(1, 20), resolve));
    const links = {
      times: failureTimes({ clusterTick: 50, clusterWriteTimeout: 5000 }),
      addressOf: ({ name }) => name,
      liveness: { hasAnswered: (name: string) => !(world.nodes.get(name) as Node).isDead },
      nodesOf: (group: string) => (findGroup(this.map, group) as Group).nodes.slice(0, 1),
      callNode: async ({ name }, words: string[]) => {
        const other = world.nodes.get(name) as Node;
        this.messages++;
        other.messages++;
        await travel();
        const reply = other.answer(words.slice(2));
        world.bytes += words.join('').length + reply.length;
        await travel();
        return reply;
      },
    };
    const report = { group: id, leader: id, level, bins: [], nodes: [], moves: [] };
    const environment = { elapsed: () => timeline.now, log: { warning: () => {} } };
    this.map = map;
    this.state = { id };
    this.gossip = new Gossip(environment as never, this as never, links as never, () => report as never);
    const round = () => {
      if (!this.isDead) this.gossip.askDue();
      timeline.after(GOSSIP_MS, round);
    };
    timeline.after(random.below(GOSSIP_MS), round);
  }

  hear(map: ClusterMap): void {
    this.map = mergeMaps(this.map, map);
  }

  answer([digest = '', map = '', ages]: string[]): string {
    if (this.isDead) throw new Error('no answer');
    try {
      const heard = map === '' ? undefined : checkMap(JSON.parse(map), this.map);
      return JSON.stringify(this.gossip.answer(digest, heard, ages && JSON.parse(ages)));
    } catch (error) {
      throw new ReplyError(`ERR ${error}`);
    }
  }
}

const LONG = { timeout: 300_000 };

it('an idle node among 100 has at most twice the messages of one among 10', LONG, async () => {
  const [few, many] = [await new World(10).idleRate(), await new World(100).idleRate()];
  console.log(`requests a second at the busiest node: ${few.toFixed(1)} among 10, ${many.toFixed(1)} among 100`);
  expect(many).toBeLessThanOrEqual(2 * few);
});

it('finds the groups that are down, and only those', LONG, async () => {
  const world = new World(40);
  await world.run(2000);
  const dead = [...world.nodes].filter((_, i) => i % 3 === 0);
  for (const [, node] of dead) node.isDead = true;
  await world.run(4500);
  await world.run(3000, () => expect(world.seemingDown).toEqual(dead.map(([id]) => id)));
});

it('tells a node of a change with as many bytes among 100 as among 20', LONG, async () => {
  const bytesPerNode = async (size: number) => {
    const world = new World(size);
    const node = world.nodes.get(idOf(0)) as Node;
    for (const other of world.nodes.values()) other.gossip.askDue = () => {};
    node.map = withGroup(node.map, { ...(findGroup(node.map, idOf(0)) as Group), version: 1 });
    await Promise.all([node.gossip.push([idOf(0)]), world.run(100)]);
    expect([...world.nodes.values()].filter(({ map }) => findGroup(map, idOf(0))?.version !== 1).length).toBe(0);
    return world.bytes / (size - 1);
  };
  expect(await bytesPerNode(100)).toBe(await bytesPerNode(20));
});
