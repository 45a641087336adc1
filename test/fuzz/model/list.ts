/** The model's list value. */
import { isDeepStrictEqual } from 'node:util';
import { readElements } from '../../../src/lifecycle/snapshot/rdb/elements.js';
import type { Model, Tree } from './state.js';

class List implements Tree {
  readonly type = 'list';
  readonly elements: readonly string[];

  constructor(elements: readonly string[]) {
    this.elements = elements;
  }

  reads(key: string): string[][] {
    return [['LRANGE', key, '0', '-1']];
  }

  isSavedAs(saved: Buffer): boolean {
    const found = readElements(saved).map(({ value }) => value.toString('latin1'));
    return isDeepStrictEqual(found, this.elements);
  }
}

/** A copy of the elements. A missing key has none. */
export function listOf(model: Model, key: string): string[] {
  return [...(model.treeOf<List>(key, 'list')?.elements ?? [])];
}

export function putList(model: Model, key: string, elements: readonly string[]): void {
  model.putTree(key, elements.length === 0 ? undefined : new List(elements));
}
