/** memcached's text and meta commands, over TCP or UDP. */
import { mustBe, part, type Speaker } from './speaker.js';

export interface Carrier {
  readonly name: string;
  readonly mostBytes: number;
  /** Sends a latin1 request and returns the whole reply. */
  ask(request: string): Promise<string>;
  close(): void;
}

function dataOf(reply: string): string | undefined {
  const head = /^VALUE \S+ \d+ (\d+)( \d+)?\r\n/.exec(reply);
  return head === null ? undefined : reply.slice(head[0].length, head[0].length + Number(head[1]));
}

export function textSpeaker({ name, mostBytes, ask, close }: Carrier): Speaker {
  const store = (head: string, value: string) => ask(`${head}\r\n${value}\r\n`);
  const set = async (key: string, value: string, flags = 0, seconds = 0) =>
    mustBe(await store(`set ${key} ${flags} ${seconds} ${value.length}`, value), 'STORED\r\n');
  return {
    name,
    mostBytes,
    write: (key, value, seconds) => set(key, value, 0, seconds),
    read: async (key) => dataOf(await ask(`get ${key}\r\n`)),
    append: async (key, value) => mustBe(await store(`append ${key} 0 0 ${value.length}`, value), 'STORED\r\n'),
    add: async (key, by) => Number(part(await ask(`incr ${key} ${by}\r\n`), /^(\d+)\r/)),
    remove: async (key) => (await ask(`delete ${key}\r\n`)) === 'DELETED\r\n',
    expire: async (key, seconds) => mustBe(await ask(`touch ${key} ${seconds}\r\n`), 'TOUCHED\r\n'),
    flags: {
      write: set,
      read: async (key) => Number(part(await ask(`get ${key}\r\n`), /^VALUE \S+ (\d+) /)),
    },
    conditions: {
      tokenOf: async (key) => part(await ask(`gets ${key}\r\n`), /^VALUE \S+ \d+ \d+ (\d+)\r/),
      writeIf: async (key, value, token) =>
        (await store(`cas ${key} 0 0 ${value.length} ${token}`, value)) === 'STORED\r\n',
    },
    close,
  };
}

export function metaSpeaker({ mostBytes, ask, close }: Carrier): Speaker {
  const store = (key: string, value: string, words = '') => ask(`ms ${key} ${value.length} ${words}\r\n${value}\r\n`);
  return {
    name: 'meta',
    mostBytes,
    write: async (key, value, seconds = 0) => mustBe(await store(key, value, `T${seconds}`), 'HD\r\n'),
    async read(key) {
      const reply = await ask(`mg ${key} v\r\n`);
      if (reply === 'EN\r\n') return undefined;
      const length = part(reply, /^VA (\d+)\r/);
      return reply.slice(`VA ${length}\r\n`.length, -2);
    },
    append: async (key, value) => mustBe(await store(key, value, 'MA'), 'HD\r\n'),
    add: async (key, by) => Number(part(await ask(`ma ${key} D${by} v\r\n`), /^VA \d+\r\n(\d+)\r/)),
    remove: async (key) => (await ask(`md ${key}\r\n`)) === 'HD\r\n',
    expire: async (key, seconds) => mustBe(await ask(`mg ${key} T${seconds}\r\n`), 'HD\r\n'),
    flags: {
      write: async (key, value, flags) => mustBe(await store(key, value, `F${flags}`), 'HD\r\n'),
      read: async (key) => Number(part(await ask(`mg ${key} f\r\n`), /^HD f(\d+)\r/)),
    },
    conditions: {
      tokenOf: async (key) => part(await ask(`mg ${key} c\r\n`), /^HD c(\d+)\r/),
      writeIf: async (key, value, token) => (await store(key, value, `C${token}`)) === 'HD\r\n',
    },
    close,
  };
}
