/** Describes a failed connection attempt in a few words for the user. */
export function connectionFailure(error: unknown): string {
  const { code = '', message } = error as NodeJS.ErrnoException;
  if (code === 'ECONNREFUSED') return 'connection refused';
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return 'no such host';
  // The server's certificate failed verification.
  const isUntrusted = /CERT|SIGNATURE|ALTNAME/.test(code) && !code.startsWith('ERR_SSL_');
  return message + (isUntrusted ? ' (--cacert names who has signed it, --insecure takes any certificate)' : '');
}
