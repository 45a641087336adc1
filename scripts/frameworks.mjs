/**
 * `npm run frameworks`: installs the frameworks and test runners with which the adapters and search are tested. They are
 * no dependencies, because Next.js alone is larger than all of those.
 */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const FRAMEWORKS = [
  ...['next@16', 'react@19', 'react-dom@19'],
  ...[
    '@nestjs/common@11',
    '@nestjs/core@11',
    '@nestjs/cache-manager@3',
    'cache-manager@7',
    'rxjs@7',
    'reflect-metadata',
  ],
  ...['keyv@5', 'keyv6@npm:keyv@6', '@keyv/test-suite@2', 'ioredis@6'],
  ...['@opentelemetry/api@1', '@opentelemetry/sdk-trace-node@2'],
];
const RUNNERS = [
  'jest@29',
  'jest-environment-jsdom@29',
  'mocha@11',
  'vitest@3',
  'vitest4@npm:vitest@4',
  'happy-dom@20',
  'iovalkey@0',
  'typescript@5',
];
const SEARCH = [
  ...['@langchain/core@1', '@langchain/redis@1', '@langchain/langgraph@1', '@langchain/langgraph-checkpoint-redis@1'],
  ...['redis-om@0.4', 'redis@4'],
];

for (const [folder, packages] of Object.entries({ frameworks: FRAMEWORKS, runners: RUNNERS, search: SEARCH })) {
  const prefix = fileURLToPath(new URL(`../.cache/${folder}`, import.meta.url));
  execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--prefix', prefix, ...packages], {
    stdio: 'inherit',
  });
}
