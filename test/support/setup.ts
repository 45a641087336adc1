/** Runs before each test file. */
import fc from 'fast-check';
import './evidence.js';
import { SEED } from './seed.js';

fc.configureGlobal({ seed: SEED });
