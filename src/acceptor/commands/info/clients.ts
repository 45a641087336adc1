/** INFO clients. */
import type { ServerParts } from '../context.js';
import type { Fields, Section } from './section.js';

function fields(server: ServerParts): Fields {
  const { clients, clientMemory, config, blocked, tracking } = server;
  const { mostInput, mostOutput } = clientMemory.current;
  return {
    connected_clients: clients.size,
    cluster_connections: 0,
    maxclients: config.current.maxclients,
    client_recent_max_input_buffer: mostInput,
    client_recent_max_output_buffer: mostOutput,
    blocked_clients: blocked.size,
    tracking_clients: tracking.clients,
    total_blocking_keys: 0,
    total_blocking_keys_on_nokey: 0,
  };
}

export const CLIENTS: Section = { names: ['clients'], title: 'Clients', isDefault: true, fields };
