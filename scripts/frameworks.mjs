/**
 * `npm run frameworks`: installs the frameworks and test runners with which the adapters and search are tested. They are
 * no dependencies, because Next.js alone is larger than all of those.
 */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const FRAMEWORKS = [
  ...['next@16', 'react@19', 'react-dom@19'],
  ...[
    '@nestjs/common@12',
    '@nestjs/core@12',
    '@nestjs/cache-manager@12',
    'cache-manager@8',
    'rxjs@7',
    'reflect-metadata',
  ],
  ...['keyv@6', 'ioredis@6'],
  // The SDK takes no later API.
  ...['@opentelemetry/api@1.9', '@opentelemetry/sdk-trace-node@2'],
];
/** Jest, Vitest and TypeScript are older than our own on purpose: users still have these. */
const RUNNERS = [
  'jest@29',
  'jest-environment-jsdom@29',
  'mocha@12',
  'vitest@3',
  'vitest4@npm:vitest@4',
  'happy-dom@21',
  'iovalkey@0',
  'typescript@5',
  // It installs Keyv 5, the only one that it supports.
  '@keyv/test-suite@2',
];
const SEARCH = [
  ...['@langchain/core@1', '@langchain/redis@1', '@langchain/langgraph@1', '@langchain/langgraph-checkpoint-redis@1'],
  // Redis OM takes only clients of node-redis 4.
  ...['redis-om@0.4', 'redis@4'],
];

for (const [folder, packages] of Object.entries({ frameworks: FRAMEWORKS, runners: RUNNERS, search: SEARCH })) {
  const prefix = fileURLToPath(new URL(`../.cache/${folder}`, import.meta.url));
  // npm would keep a package that has left the list, whose peers may conflict with the others.
  for (const file of ['package.json', 'package-lock.json']) rmSync(join(prefix, file), { force: true });
  execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--prefix', prefix, ...packages], {
    stdio: 'inherit',
  });
}
