/**
 * A vitest reporter that lists the test files that took the most CPU time, as test/support/cpu-time.ts has measured it.
 * The variable SLOWEST says how many.
 */
const SHOWN = Number(process.env.SLOWEST ?? 10);

const column = (value) => value.padStart(9);

export default class CpuReporter {
  onTestRunEnd(modules) {
    const files = modules
      .map((module) => ({
        name: module.relativeModuleId,
        cpu: module.meta().cpuSeconds,
        elapsed: module.diagnostic().duration / 1000,
      }))
      .filter(({ cpu }) => cpu !== undefined)
      .sort((a, b) => b.cpu - a.cpu);
    if (files.length < 2) return;
    const sum = (name) => files.reduce((total, file) => total + file[name], 0);
    const all = { name: `all ${files.length} files`, cpu: sum('cpu'), elapsed: sum('elapsed') };
    const rows = [...files.slice(0, SHOWN), all].map(
      ({ name, cpu, elapsed }) => `${column(`${cpu.toFixed(1)} s`)}${column(`${elapsed.toFixed(1)} s`)}  ${name}`,
    );
    console.log(['', column('CPU') + column('elapsed'), ...rows].join('\n'));
  }
}
