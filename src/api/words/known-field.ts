/**
 * Remembers the first text field of the record that `map` gets, such as a cell of `csv()`, because
 * the job probably uses it as its key. Input readers intern repeated texts, so each text has an
 * index. If the job emits such a text as a key, the engine combines the values in an array at that
 * index (`shuffle/collect/field-numbers.ts`).
 *
 * What always holds: a string in `texts` is never replaced by another. `emit` compares its key with
 * that string, so a stale field from an earlier record does no harm.
 */

export interface KnownField {
  /** The interned texts. The length of the array does not change. */
  texts: readonly unknown[];
  /** The field's index in `texts`; -1 if no field is known. */
  number: number;
}

export const knownField: KnownField = { texts: [undefined], number: -1 };

/** A reader must call this before it sets `number` to an index in a different array. */
export function noteFieldTexts(texts: readonly unknown[]): void {
  knownField.texts = texts;
  knownField.number = -1;
}
