/** Chooses the endpoint advertised for a node, according to `cluster-preferred-endpoint-type`. */
import type { ClusterNode } from './topology.js';

export type EndpointType = 'ip' | 'hostname' | 'unknown-endpoint';

/** '' tells the client to reuse its current host. `?` means that host names are preferred and the node has none. */
export function endpointOf({ host, address }: Pick<ClusterNode, 'host' | 'address'>, type: EndpointType): string {
  if (type === 'unknown-endpoint') return '';
  return type === 'ip' ? host : address.hostname || '?';
}

/** The node's endpoints other than the preferred one. */
export function otherEndpointsOf(
  { host, address: { hostname } }: Pick<ClusterNode, 'host' | 'address'>,
  type: EndpointType,
): Map<string, string> {
  return new Map([
    ...(type === 'ip' ? [] : [['ip', host] as const]),
    ...(type === 'hostname' || hostname === '' ? [] : [['hostname', hostname] as const]),
  ]);
}
