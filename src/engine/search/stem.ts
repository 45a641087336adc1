/**
 * The Porter2 (Snowball English) stemmer. Up to 8 letters are one number, with the last letter in the lowest byte, so
 * that testing a suffix is comparing integers. A table has pairs of a suffix and its replacement, longest first.
 */

/** Whole words that follow no rule. */
const IRREGULAR: usize = memory.data<u64>([
  0x736b6973, 0x736b69, 0x736b696573, 0x736b79, 0x6479696e67, 0x646965, // skis>ski, skies>sky, dying>die
  0x6c79696e67, 0x6c6965, 0x7479696e67, 0x746965, 0x69646c79, 0x69646c, // lying>lie, tying>tie, idly>idl
  0x67656e746c79, 0x67656e746c, 0x75676c79, 0x75676c69, // gently>gentl, ugly>ugli
  0x6561726c79, 0x6561726c69, 0x6f6e6c79, 0x6f6e6c69, // early>earli, only>onli
  0x73696e676c79, 0x73696e676c, 0x736b79, 0x736b79, 0x6e657773, 0x6e657773, // singly>singl, sky>sky, news>news
  0x686f7765, 0x686f7765, 0x61746c6173, 0x61746c6173, // howe>howe, atlas>atlas
  0x636f736d6f73, 0x636f736d6f73, 0x62696173, 0x62696173, // cosmos>cosmos, bias>bias
  0x616e646573, 0x616e646573, // andes>andes
  0,
]);

/** Whole words whose ending only looks like that of a verb. */
const UNINFLECTED: usize = memory.data<u64>([
  0x696e6e696e67, 0, 0x6f7574696e67, 0, 0x63616e6e696e67, 0, 0x68657272696e67, 0, // inning, outing, canning, herring
  0x65617272696e67, 0, 0x70726f63656564, 0, 0x657863656564, 0, // earring, proceed, exceed
  0x73756363656564, 0, // succeed
  0,
]);

/** Step 1b. */
const VERB_ENDINGS: usize = memory.data<u64>([
  0x6565646c79, 0x6565, 0x696e676c79, 0, 0x65646c79, 0, 0x656564, 0x6565, // eedly>ee, ingly, edly, eed>ee
  0x696e67, 0, 0x6564, 0, // ing, ed
  0,
]);

/** Double suffixes become single ones. */
const STEP_2: usize = memory.data<u64>([
  0x697a6174696f6e, 0x697a65, 0x6174696f6e616c, 0x617465, // ization>ize, ational>ate
  0x66756c6e657373, 0x66756c, 0x6f75736e657373, 0x6f7573, // fulness>ful, ousness>ous
  0x6976656e657373, 0x697665, 0x74696f6e616c, 0x74696f6e, // iveness>ive, tional>tion
  0x62696c697469, 0x626c65, 0x6c6573736c69, 0x6c657373, 0x656e746c69, 0x656e74, // biliti>ble, lessli>less, entli>ent
  0x6174696f6e, 0x617465, 0x616c69736d, 0x616c, 0x616c697469, 0x616c, // ation>ate, alism>al, aliti>al
  0x6f75736c69, 0x6f7573, 0x6976697469, 0x697665, 0x66756c6c69, 0x66756c, // ousli>ous, iviti>ive, fulli>ful
  0x656e6369, 0x656e6365, 0x616e6369, 0x616e6365, 0x61626c69, 0x61626c65, // enci>ence, anci>ance, abli>able
  0x697a6572, 0x697a65, 0x61746f72, 0x617465, 0x616c6c69, 0x616c, // izer>ize, ator>ate, alli>al
  0x626c69, 0x626c65, 0x6f6769, 0x6f67, 0x6c69, 0, // bli>ble, ogi>og, li
  0,
]);

/** Suffixes that may follow another. */
const STEP_3: usize = memory.data<u64>([
  0x6174696f6e616c, 0x617465, 0x74696f6e616c, 0x74696f6e, 0x616c697a65, 0x616c, // ational>ate, tional>tion, alize>al
  0x6963617465, 0x6963, 0x6963697469, 0x6963, 0x6174697665, 0, // icate>ic, iciti>ic, ative
  0x6963616c, 0x6963, 0x6e657373, 0, 0x66756c, 0, // ical>ic, ness, ful
  0,
]);

/** The last suffix. */
const STEP_4: usize = memory.data<u64>([
  0x656d656e74, 0, 0x616e6365, 0, 0x656e6365, 0, 0x61626c65, 0, 0x69626c65, 0, // ement, ance, ence, able, ible
  0x6d656e74, 0, 0x616e74, 0, 0x656e74, 0, 0x69736d, 0, 0x617465, 0, 0x697469, 0, // ment, ant, ent, ism, ate, iti
  0x6f7573, 0, 0x697665, 0, 0x697a65, 0, 0x696f6e, 0, 0x616c, 0, 0x6572, 0, // ous, ive, ize, ion, al, er
  0x6963, 0, // ic
  0,
]);

const ARSEN: u64 = 0x617273656e;
const AT: u64 = 0x6174;
const ATIVE: u64 = 0x6174697665;
const BL: u64 = 0x626c;
const COMMUN: u64 = 0x636f6d6d756e;
const GENER: u64 = 0x67656e6572;
const IED: u64 = 0x696564;
const IES: u64 = 0x696573;
const ION: u64 = 0x696f6e;
const IZ: u64 = 0x697a;
const LI: u64 = 0x6c69;
const LL: u64 = 0x6c6c;
const OGI: u64 = 0x6f6769;
const SS: u64 = 0x7373;
const SSES: u64 = 0x73736573;
const US: u64 = 0x7573;

const LETTER_A: u32 = 0x61;
const LETTER_D: u32 = 0x64;
const LETTER_E: u32 = 0x65;
const LETTER_I: u32 = 0x69;
const LETTER_L: u32 = 0x6c;
const LETTER_S: u32 = 0x73;
const LETTER_T: u32 = 0x74;
const LETTER_Y: u32 = 0x79;
/** Stands for a y that is a consonant while the word is stemmed. It follows z, so that sets of letters can hold it. */
const CONSONANT_Y: u32 = 0x7b;

// Sets of letters, with bit 0 for a.
const VOWELS: u32 = 0x1104111; // aeiouy
const NOT_AFTER_SHORT: u32 = VOWELS | 0x4c00000; // w, x and the consonant y
const DOUBLED: u32 = 0xab06a; // bdfgmnprt
const BEFORE_LI: u32 = 0xa34dc; // cdeghkmnrt

@inline
function isIn(set: u32, at: usize): bool {
  return ((set >> (<u32>load<u8>(at) - LETTER_A)) & 1) != 0;
}

/** The last letters before `end`, up to 8. */
function tailOf(word: usize, end: usize): u64 {
  if (end - word >= 8) return bswap<u64>(load<u64>(end - 8));
  let tail: u64 = 0;
  for (let at = word; at < end; at++) tail = (tail << 8) | load<u8>(at);
  return tail;
}

@inline
function sizeOf(letters: u64): usize {
  return <usize>((71 - clz(letters)) >> 3);
}

@inline
function endsWith(tail: u64, suffix: u64): bool {
  return (tail ^ suffix) << (clz(suffix) & 56) == 0;
}

/** The first pair of a table whose suffix ends `tail`, or 0. */
function ruleFor(table: usize, tail: u64): usize {
  for (let rule = table; load<u64>(rule) != 0; rule += 16) if (endsWith(tail, load<u64>(rule))) return rule;
  return 0;
}

/** The pair of a table that names the whole word, or 0. */
function ruleForWhole(table: usize, word: usize, end: usize): usize {
  if (end - word > 7) return 0;
  const letters = tailOf(word, end);
  for (let rule = table; load<u64>(rule) != 0; rule += 16) if (load<u64>(rule) == letters) return rule;
  return 0;
}

/** Writes a rule's replacement at `at`, and returns its end. */
function replace(rule: usize, at: usize): usize {
  let letters = load<u64>(rule, 8);
  const end = at + sizeOf(letters);
  for (let to = end; letters != 0; letters >>= 8) store<u8>(--to, <u8>letters);
  return end;
}

function hasVowel(from: usize, end: usize): bool {
  for (let at = from; at < end; at++) if (isIn(VOWELS, at)) return true;
  return false;
}

/** Where the region begins that follows the first consonant after a vowel. */
function regionAfter(from: usize, end: usize): usize {
  for (let at = from + 1; at < end; at++) if (isIn(VOWELS, at - 1) && !isIn(VOWELS, at)) return at + 1;
  return end;
}

function firstRegion(word: usize, end: usize): usize {
  if (end - word >= 5) {
    const five = tailOf(word, word + 5);
    if (five == GENER || five == ARSEN) return word + 5;
    if (end - word >= 6 && ((five << 8) | load<u8>(word, 5)) == COMMUN) return word + 6;
  }
  return regionAfter(word, end);
}

function endsInShortSyllable(word: usize, end: usize): bool {
  if (end - word < 2 || !isIn(VOWELS, end - 2)) return false;
  return end - word == 2 ? !isIn(VOWELS, end - 1) : !isIn(NOT_AFTER_SHORT, end - 1) && !isIn(VOWELS, end - 3);
}

/** Step 1a. Like the other steps, it returns the word's new end. */
function dropPlural(word: usize, end: usize): usize {
  const last = <u32>load<u8>(end - 1);
  if (last != LETTER_S && last != LETTER_D) return end;
  const tail = tailOf(word, end);
  if (endsWith(tail, SSES)) return end - 2;
  if (endsWith(tail, IED) || endsWith(tail, IES)) return end - word > 4 ? end - 2 : end - 1;
  return last == LETTER_S && !endsWith(tail, US) && !endsWith(tail, SS) && hasVowel(word, end - 2) ? end - 1 : end;
}

/** Step 1b. */
function dropVerbEnding(word: usize, end: usize, region1: usize): usize {
  const rule = ruleFor(VERB_ENDINGS, tailOf(word, end));
  if (rule == 0) return end;
  const at = end - sizeOf(load<u64>(rule));
  if (load<u64>(rule, 8) != 0) return at >= region1 ? replace(rule, at) : end;
  if (!hasVowel(word, at)) return end;
  const two = tailOf(word, at) & 0xffff;
  if (two >> 8 == (two & 0xff) && isIn(DOUBLED, at - 1)) return at - 1;
  if (two != AT && two != BL && two != IZ && !(at == region1 && endsInShortSyllable(word, at))) return at;
  store<u8>(at, LETTER_E);
  return at + 1;
}

/** Steps 2 to 4. Only the longest suffix counts, even if its condition fails. */
function shorten(table: usize, word: usize, end: usize, region: usize, region2: usize): usize {
  if (end < region + 2) return end;
  const rule = ruleFor(table, tailOf(word, end));
  if (rule == 0) return end;
  const suffix = load<u64>(rule);
  const at = end - sizeOf(suffix);
  if (at < (suffix == ATIVE ? region2 : region)) return end;
  const before = <u32>load<u8>(at - 1);
  if (suffix == LI && !isIn(BEFORE_LI, at - 1)) return end;
  if (suffix == OGI && before != LETTER_L) return end;
  if (suffix == ION && before != LETTER_S && before != LETTER_T) return end;
  return replace(rule, at);
}

/** Step 5. */
function dropLastLetter(word: usize, end: usize, region1: usize, region2: usize): usize {
  const at = end - 1;
  if (at < region1) return end;
  if (<u32>load<u8>(at) == LETTER_E) return at >= region2 || !endsInShortSyllable(word, at) ? at : end;
  return at >= region2 && <u64>load<u16>(at - 1) == LL ? at : end;
}

function applySteps(word: usize, wordEnd: usize): usize {
  const region1 = firstRegion(word, wordEnd);
  const region2 = regionAfter(region1, wordEnd);
  let end = dropPlural(word, wordEnd);
  if (ruleForWhole(UNINFLECTED, word, end) != 0) return end;
  end = dropVerbEnding(word, end, region1);
  // Step 1c. A y after a consonant is never the consonant y.
  if (end - word > 2 && <u32>load<u8>(end - 1) == LETTER_Y && !isIn(VOWELS, end - 2)) store<u8>(end - 1, LETTER_I);
  end = shorten(STEP_2, word, end, region1, region2);
  end = shorten(STEP_3, word, end, region1, region2);
  end = shorten(STEP_4, word, end, region2, region2);
  return dropLastLetter(word, end, region1, region2);
}

/** Writes the stem over a word and returns its length, which is never greater. Only words of a to z are changed. */
export function stemInPlace(word: usize, length: u32): u32 {
  if (length < 3) return length;
  const end = word + length;
  let hasY = false;
  for (let at = word; at < end; at++) {
    const letter = <u32>load<u8>(at);
    if (letter - LETTER_A >= 26) return length;
    if (letter == LETTER_Y) hasY = true;
  }
  const irregular = ruleForWhole(IRREGULAR, word, end);
  if (irregular != 0) return <u32>(replace(irregular, word) - word);
  if (!hasY) return <u32>(applySteps(word, end) - word);

  for (let at = word; at < end; at++) {
    if (<u32>load<u8>(at) == LETTER_Y && (at == word || isIn(VOWELS, at - 1))) store<u8>(at, CONSONANT_Y);
  }
  const stemEnd = applySteps(word, end);
  for (let at = word; at < stemEnd; at++) if (<u32>load<u8>(at) == CONSONANT_Y) store<u8>(at, LETTER_Y);
  return <u32>(stemEnd - word);
}
