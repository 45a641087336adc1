/**
 * The format of golden scripts: commands to a group of nodes, each followed by its complete output.
 *
 *   # a comment
 *   command argument key=value
 *   ----
 *   what it printed
 *   (empty line)
 */
export interface Case {
  /** Comments and the command, as they are in the file. */
  readonly head: readonly string[];
  readonly command: string;
  readonly words: readonly string[];
  readonly expected: string;
}

export function parseScript(text: string): Case[] {
  const cases: Case[] = [];
  const lines = text.split('\n');
  for (let at = 0; at < lines.length;) {
    const head: string[] = [];
    while (at < lines.length && lines[at] !== '----') head.push(lines[at++] as string);
    if (at === lines.length) {
      if (head.some((line) => line.trim() !== '')) throw new Error(`no ---- after '${head.join(' ')}'`);
      break;
    }
    at++;
    const output: string[] = [];
    while (at < lines.length && lines[at] !== '') output.push(lines[at++] as string);
    at++;
    const [command = '', ...words] = (head.at(-1) ?? '').trim().split(/\s+/);
    cases.push({ head, command, words, expected: output.join('\n') });
  }
  return cases;
}

export function writeScript(cases: readonly Case[], outputs: readonly string[]): string {
  return cases.map(({ head }, i) => `${head.join('\n')}\n----\n${outputs[i]}\n`).join('\n');
}
