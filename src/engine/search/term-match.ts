/** Tests one term of a document against a clause with a word. */
import { equalSpans, Span } from "../base/span";
import { FIELD_STEMS, QUERY_FUZZY, QUERY_INFIX, QUERY_PREFIX, QUERY_STEMMED, QUERY_SUFFIX } from "../layout/search";
import { Clause } from "./plan";
import { Field, hasFieldFlag, textIn } from "./schema";
import { beginsWith, contains, endsWith, hasStem, isWithinEdits } from "./text";

/** For a phrase, whether the term is its first word. */
@inline
export function matchesTerm(clause: Clause, field: Field, term: Span): bool {
  const word = textIn(clause.items, 0);
  switch (clause.kind) {
    case QUERY_PREFIX: return beginsWith(term, word);
    case QUERY_SUFFIX: return endsWith(term, word);
    case QUERY_INFIX: return contains(term, word);
    case QUERY_FUZZY: return isWithinEdits(term, word, clause.parameter);
    default: return equalSpans(term, word) || (usesStem(clause, field) && hasStem(term, textIn(clause.items, 1)));
  }
}

/** The stem is the clause's second word. */
@inline
export function usesStem(clause: Clause, field: Field): bool {
  return clause.kind == QUERY_STEMMED && hasFieldFlag(field, FIELD_STEMS);
}
