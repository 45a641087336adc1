/** INFO cluster. */
import type { ClusterParts } from '../../cluster/parts.js';
import type { Section } from './section.js';

export const CLUSTER: Section<ClusterParts> = {
  names: ['cluster'],
  title: 'Cluster',
  isDefault: true,
  fields: ({ cluster }) => ({ cluster_enabled: cluster.isEnabled ? 1 : 0 }),
};
