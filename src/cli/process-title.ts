/** A server's title replaces its arguments in the process list, where every user could read a password. */
import { type Config, type LiveConfig, listenAddresses } from '../config/index.js';

/** Sets the title, and again whenever CONFIG SET changes its template. */
export function followTitle(config: LiveConfig): void {
  if (!config.current.setProcTitle) return;
  const show = (): void => {
    process.title = titleOf(config.current, config.file);
  };
  show();
  config.on('proc-title-template', show);
}

function titleOf({ procTitleTemplate, bind, port, tlsPort, unixsocket, clusterEnabled }: Config, file = '-'): string {
  const tcpPort = port || tlsPort;
  const host = listenAddresses(bind)[0]?.host ?? '*';
  const values: Readonly<Record<string, string | number>> = {
    title: 'ringshard',
    'listen-addr': tcpPort === 0 && unixsocket !== '' ? `unixsocket:${unixsocket}` : `${host}:${tcpPort}`,
    'server-mode': clusterEnabled ? '[cluster]' : '',
    port,
    'tls-port': tlsPort,
    unixsocket,
    'config-file': file,
  };
  return procTitleTemplate.replace(/\{([\w-]+)\}/g, (whole, name: string) => String(values[name] ?? whole)).trim();
}
