/** Generates a test CA and certificates at run time, so none can expire in the repository and openssl is not needed. */
// Required by a dependency of @peculiar/x509.
import 'reflect-metadata';

import { KeyObject, webcrypto } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  BasicConstraintsExtension,
  SubjectAlternativeNameExtension,
  type X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const DAY_MS = 86_400_000;

/** In PEM. */
export interface Identity {
  readonly cert: string;
  readonly key: string;
}

export interface Authority {
  /** Its own certificate, in PEM. */
  readonly cert: string;
  /** Issues a certificate for `name`, valid for localhost and 127.0.0.1. Negative `days` give an expired one. */
  issue(name: string, days?: number): Promise<Identity>;
}

export async function makeAuthority(name = 'Test CA'): Promise<Authority> {
  const keys = await newKeys();
  const cert = await X509CertificateGenerator.createSelfSigned({
    name: `CN=${name}`,
    keys,
    ...validity(3650),
    signingAlgorithm: ALGORITHM,
    extensions: [new BasicConstraintsExtension(true, undefined, true)],
  });
  return { cert: cert.toString('pem'), issue: (subject, days = 365) => issue(cert, keys, subject, days) };
}

async function issue(authority: X509Certificate, by: CryptoKeyPair, subject: string, days: number): Promise<Identity> {
  const keys = await newKeys();
  const cert = await X509CertificateGenerator.create({
    subject: `CN=${subject}`,
    issuer: authority.subject,
    publicKey: keys.publicKey,
    signingKey: by.privateKey,
    ...validity(days),
    signingAlgorithm: ALGORITHM,
    extensions: [
      new SubjectAlternativeNameExtension([
        { type: 'dns', value: 'localhost' },
        { type: 'ip', value: '127.0.0.1' },
      ]),
    ],
  });
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }) as string;
  return { cert: cert.toString('pem'), key };
}

type CryptoKeyPair = webcrypto.CryptoKeyPair;

function newKeys(): Promise<CryptoKeyPair> {
  return webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

/** Starts far in the past, so that negative `days` still give a valid range. */
function validity(days: number): { readonly notBefore: Date; readonly notAfter: Date } {
  return { notBefore: new Date(Date.now() - 3650 * DAY_MS), notAfter: new Date(Date.now() + days * DAY_MS) };
}

/** Writes files into a new temporary folder, which the caller must remove. */
export function writeFiles(files: Readonly<Record<string, string>>): { folder: string; path(name: string): string } {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-tls-'));
  const path = (name: string) => join(folder, name);
  for (const [name, text] of Object.entries(files)) writeFileSync(path(name), text);
  return { folder, path };
}
