/**
 * A transform for the AssemblyScript compiler, which replaces its optimizer's hundred passes by ten. They fold the
 * layout's constants and inline small functions. Without them, a build would run far slower.
 */
const PASSES = [
  'remove-unused-module-elements',
  'simplify-globals',
  'precompute',
  'remove-unused-names',
  'vacuum',
  'simplify-locals-nostructure',
  'vacuum',
  'inlining',
  'remove-unused-module-elements',
  'directize',
];

export default class FewPasses {
  afterCompile(module) {
    // The compiler's own option only adds passes. This way keeps the limits for inlining that its level sets.
    this.program.module.runPasses = () => module.runPasses(PASSES);
  }
}
