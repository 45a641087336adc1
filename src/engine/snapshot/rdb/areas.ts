/** The codec's areas (layout/codec.ts). Each is a run of its heap, and is replaced when a longer one is needed. */
import { CODEC_AREAS } from "../../layout/codec";
import { PAGE } from "../../layout/memory";
import { lastPossiblePage } from "../../memory/commit";
import { allocateRun, extend, free, sizeOf } from "../../memory/heap";
import { initPages } from "../../memory/pages";
import { AREAS, AREAS_SIZE, state } from "../../state";

/** Throws an Error. */
@external("env", "lacksMemory")
declare function lacksMemory(): void;

/** Copies may write a little beyond their end. */
const SLACK: u32 = PAGE;
/** An area at least doubles, but by no more than this many bytes. */
const STEP_MAX: u32 = 16 << 20;
const AREA_MAX: u32 = 0xc0000000;

/**
 * The address of an area, which has at least `bytes` from then on. If the area has to move for that, only its first
 * `kept` bytes come along.
 */
export function codecArea(area: u32, bytes: u32, kept: u32): usize {
  if (CODEC_AREAS * 4 > AREAS_SIZE) ERROR("AREAS_SIZE is too small.");
  const old: usize = load<u32>(AREAS + (area << 2));
  if (old != 0 && bytes <= sizeOf(old) - SLACK) return old;
  const address = enlarge(old, bytes, kept);
  store<u32>(AREAS + (area << 2), <u32>address);
  if (address == 0) lacksMemory();
  return address;
}

/** Returns 0 if out of memory, and has then freed `old`. */
function enlarge(old: usize, bytes: u32, kept: u32): usize {
  if (state().topPage == 0) initPages(lastPossiblePage(), 0);
  state().usesLongArea = false;
  const size = max(min(bytes, AREA_MAX), old == 0 ? 0 : sizeOf(old) + min(sizeOf(old), STEP_MAX)) + SLACK;
  if (old != 0 && bytes <= AREA_MAX && extend(old, size)) return old;
  // The new run may take the old one's pages, whose bytes stay: the allocator writes only to the page table.
  if (old != 0) free(old);
  const address = bytes <= AREA_MAX ? allocateRun(size, 0) : 0;
  if (address != 0) memory.copy(address, old, kept);
  return address;
}
