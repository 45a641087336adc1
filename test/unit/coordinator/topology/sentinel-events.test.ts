/** When a node announces a new master. */
import { expect, it } from 'vitest';
import { SentinelEvents } from '../../../../src/coordinator/topology/sentinel-events.js';

function topologyOf(leader: string, down = '') {
  const nodes = ['a', 'b', 'c'].map((name) => ({ name, host: name, port: 1, isConnected: name !== down }));
  const master = nodes.find(({ name }) => name === leader);
  return { nodes, master, leader: master };
}

function watching() {
  const world = { topology: topologyOf('a'), ms: 0, switches: [] as string[] };
  const events = new SentinelEvents({
    cluster: { isEnabled: true, topology: () => world.topology },
    config: { current: { clusterName: 'cache', clusterPreferredEndpointType: 'ip' } },
    elapsed: () => world.ms,
    pubsub: {
      publish: (channel: string, text: Buffer) => channel === '+switch-master' && world.switches.push(`${text}`),
    },
  } as never);
  events.noteQuestion();
  return { world, events };
}

it('announces a hand-over at the next review, and not while a client asks', () => {
  const { world, events } = watching();
  world.topology = topologyOf('b');
  events.noteQuestion();
  expect(world.switches).toEqual([]);
  world.topology = topologyOf('a');
  events.review();
  expect(world.switches).toEqual(['cache a 1 b 1', 'cache b 1 a 1']);
});

it("gives a lost master's clients two seconds to reconnect", () => {
  const { world, events } = watching();
  world.topology = topologyOf('b', 'a');
  for (; world.ms < 2000; world.ms += 100) events.review();
  expect(world.switches).toEqual([]);
  events.review();
  events.review();
  expect(world.switches).toEqual(['cache a 1 b 1']);
});
