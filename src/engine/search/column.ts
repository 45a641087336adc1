/**
 * An array with a cell for each row number, in pages that exist only while they have cells in use. Neighbouring rows
 * are adjacent, so a scan reads memory in order. The first word of a cell in use is not 0.
 */
import { copyLong } from "../base/bytes";
import { allocateWork, free } from "../memory/heap";

/** An entry of the directory: the page or 0, and its cells in use. */
const ENTRY_SHIFT: u32 = 3;
const FIRST_ENTRIES: u32 = 16;

@unmanaged
export class Column {
  directory: usize;
  entries: u32;
  cellBytes: u32;
  cellsPerPage: u32;
  /** Cells in use. */
  count: u32;
}

/** The column must be zeros. */
export function formatColumn(column: Column, cellBytes: u32, pageBytes: u32): Column {
  column.cellBytes = cellBytes;
  column.cellsPerPage = pageBytes / cellBytes;
  return column;
}

/** The place of a row's cell, in use or not; 0 if its page does not exist. */
@inline
export function placeOfCell(column: Column, id: u32): usize {
  const number = id / column.cellsPerPage;
  const page: usize = number < column.entries ? load<u32>(column.directory + (number << ENTRY_SHIFT)) : 0;
  return page == 0 ? 0 : page + (id - number * column.cellsPerPage) * column.cellBytes;
}

/** The first row of the next page. */
@inline
export function endOfPage(column: Column, id: u32): u32 {
  return (id / column.cellsPerPage + 1) * column.cellsPerPage;
}

/** 0 unless the cell is in use. */
export function cellAt(column: Column, id: u32): usize {
  const cell = placeOfCell(column, id);
  return cell != 0 && load<u32>(cell) != 0 ? cell : 0;
}

/** Returns a row's cell, whose first word the caller must set; 0 if out of memory. */
export function claimCell(column: Column, id: u32): usize {
  const cell = cellAt(column, id);
  if (cell != 0) return cell;
  const number = id / column.cellsPerPage;
  if (number >= column.entries && !growDirectory(column, max(2 * number, FIRST_ENTRIES))) return 0;
  const entry = column.directory + (number << ENTRY_SHIFT);
  if (load<u32>(entry) == 0) {
    const page = allocateWork(column.cellsPerPage * column.cellBytes);
    if (page == 0) return 0;
    for (let i: u32 = 0; i < column.cellsPerPage; i++) store<u32>(page + i * column.cellBytes, 0);
    store<u32>(entry, <u32>page);
  }
  store<u32>(entry, load<u32>(entry, 4) + 1, 4);
  column.count++;
  return placeOfCell(column, id);
}

function growDirectory(column: Column, entries: u32): bool {
  const directory = allocateWork(entries << ENTRY_SHIFT);
  if (directory == 0) return false;
  memory.fill(directory, 0, entries << ENTRY_SHIFT);
  if (column.directory != 0) {
    copyLong(directory, column.directory, column.entries << ENTRY_SHIFT);
    free(column.directory);
  }
  column.directory = directory;
  column.entries = entries;
  return true;
}

/** Does nothing unless the cell is in use. A column without cells has no memory. */
export function releaseCell(column: Column, id: u32): void {
  const cell = cellAt(column, id);
  if (cell == 0) return;
  store<u32>(cell, 0);
  const entry = column.directory + ((id / column.cellsPerPage) << ENTRY_SHIFT);
  store<u32>(entry, load<u32>(entry, 4) - 1, 4);
  if (load<u32>(entry, 4) == 0) {
    free(load<u32>(entry));
    store<u32>(entry, 0);
  }
  if (--column.count == 0) freeDirectory(column);
}

export function freeDirectory(column: Column): void {
  assert(column.count == 0);
  if (column.directory != 0) free(column.directory);
  column.directory = 0;
  column.entries = 0;
}

@inline
export function bytesOfCells(column: Column): u64 {
  return <u64>column.count * column.cellBytes;
}
