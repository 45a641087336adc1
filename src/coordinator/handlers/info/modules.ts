/** INFO modules, which agrees with MODULE LIST. */
import { BUILT_IN_MODULES } from '../server/modules.js';
import type { Section } from './section.js';

const FIELDS = {
  module: BUILT_IN_MODULES.map(
    ({ name, ver }) => `name=${name},ver=${ver},api=1,filters=0,usedby=[],using=[],options=[]`,
  ),
};

export const MODULES: Section = {
  names: ['modules', 'module_list'],
  title: 'Modules',
  isDefault: true,
  fields: () => FIELDS,
};
