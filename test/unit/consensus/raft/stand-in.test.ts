/** Elections in which a halted node has the longest log. */
import { expect, it } from 'vitest';
import { runCommand } from '../../../golden/raft/commands.js';
import { ELECTION_TICKS, Group } from '../../../golden/raft/group.js';

/** Leader a commits `x` with the nodes `reached`, and dies. */
function afterCrash(nodes: string, reached: string, halted: string) {
  const group = new Group();
  const run = (...lines: string[]): void => {
    for (const [command = '', ...words] of lines.map((line) => line.split(' ')))
      expect(runCommand(group, command, words)).not.toContain('error');
  };
  run(`nodes ${nodes}`, 'forget all', 'campaign a', 'run all');
  for (const id of halted) group.node(id).halt();
  run('propose a x', `run a,${reached}`, 'tick a 3', `run a,${reached}`, 'crash a');
  /** Returns the leaders in order. Messages take a tick. */
  const play = (ids: string, onLeader?: (id: string) => void): string => {
    const leaders = new Map<number, string>();
    for (let tick = 0; tick < 30 * ELECTION_TICKS; tick++) {
      const alive = [...ids].filter((id) => group.member(id).node !== undefined);
      run(`tick ${alive.join()}`, 'deliver');
      for (const id of alive.filter((one) => group.node(one).role === 'leader')) {
        leaders.set(group.node(id).term, id);
        if (halted.includes(id)) expect(group.node(id).propose([Buffer.from('y')])).toBeLessThan(0);
        onLeader?.(id);
      }
    }
    return [...leaders.values()].join('');
  };
  return { group, run, play };
}

it.each([[[]], [['compact b']]])('passes its log and the lead on, and takes no proposals %j', (before) => {
  const { group, run, play } = afterCrash('a,b,c', 'b', 'b');
  run(...before);
  expect(play('bc')).toBe('bc');
  expect(group.member('c').state).toBe('x');
});

it('does not campaign if another node can win', () => {
  expect(afterCrash('a,b,c', 'b,c', 'b').play('bc')).toBe('c');
  expect(afterCrash('a,b,c,d,e', 'b,e', 'b').play('bcde')).toBe('e');
});

it('does not campaign if no node could take over', () => {
  expect(afterCrash('a,b,c', 'b', 'bc').play('bc')).toBe('');
});

it('resigns if its heir dies, although it has a quorum', () => {
  const { group, run, play } = afterCrash('a,b,c,d,e', 'b,c', 'bcd');
  expect(play('bcde', () => run('crash e'))).toHaveLength(1);
  expect([...'bcd'].map((id) => group.node(id).role)).not.toContain('leader');
  run('start e');
  expect(play('bcde')).toMatch(/e$/);
  expect(group.member('e').state).toBe('x');
});
