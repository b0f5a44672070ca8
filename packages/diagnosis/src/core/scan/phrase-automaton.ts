/** An Aho-Corasick automaton that finds any of several hundred phrases with one table lookup per byte. */
export interface PhraseAutomaton {
  /** The column of each byte. Upper and lower case share one, and so do all bytes that no phrase has. */
  readonly columns: Uint8Array;
  /** The transition at `state * 64 + column`: 4 times the next state, plus 1 if it has flags. 2 for a stop byte. */
  readonly next: Uint16Array;
  /** For each state, the union of the flags of the phrases that end there. */
  readonly flags: Int32Array;
}

const columnCount = 64;
const hasFlags = 1;
const stops = 2;
const stopColumn = 1;
const skipColumn = 2;
/** In UTF-8, no-break and typographic spaces are some of the first bytes, followed by one of the second. */
const spaceLeadBytes = [0xc2, 0xe2, 0x80];
const spaceEndBytes = [0xa0, 0xaf, 0x82, 0x83, 0x87, 0x89];
/** The automaton only preselects lines, so the start of a phrase is enough and keeps the table small. */
const maxPhraseLength = 24;

function assignColumns(phrases: readonly string[]): Uint8Array {
  const columns = new Uint8Array(256);
  [...new Set(phrases.join(""))].forEach((character, index) => {
    // Sharing the last column only causes false candidates.
    const column = Math.min(index + 3, columnCount - 1);
    columns[character.charCodeAt(0)] = column;
    columns[character.toUpperCase().charCodeAt(0)] = column;
  });
  for (const byte of spaceLeadBytes) columns[byte] = skipColumn;
  for (const byte of spaceEndBytes) columns[byte] = columns[0x20] ?? 0;
  return columns;
}

/** Turns the trie into an automaton: a missing edge continues from the longest suffix that is in the trie. */
function linkSuffixes({ next, flags }: PhraseAutomaton): void {
  const suffixes = new Uint16Array(flags.length);
  const queue = [0];
  for (const state of queue) {
    const suffix = suffixes[state] ?? 0;
    flags[state] = (flags[state] ?? 0) | (flags[suffix] ?? 0);
    for (let column = 0; column < columnCount; column++) {
      const child = next[state * columnCount + column] ?? 0;
      const fallback = state === 0 ? 0 : (next[suffix * columnCount + column] ?? 0);
      if (child === 0) next[state * columnCount + column] = fallback;
      else {
        suffixes[child] = fallback;
        queue.push(child);
      }
    }
  }
}

export function buildAutomaton(
  entries: readonly (readonly [phrase: string, flag: number])[],
  stopBytes: readonly number[],
): PhraseAutomaton {
  const phrases = entries.map(([phrase]) => phrase.slice(0, maxPhraseLength).toLowerCase());
  const columns = assignColumns(phrases);
  const flags = new Int32Array(phrases.join("").length + 1);
  const next = new Uint16Array(flags.length * columnCount);
  let stateCount = 1;
  phrases.forEach((phrase, index) => {
    let state = 0;
    for (const character of phrase) {
      const cell = state * columnCount + (columns[character.charCodeAt(0)] ?? 0);
      next[cell] ||= stateCount++;
      state = next[cell] ?? 0;
    }
    flags[state] = (flags[state] ?? 0) | (entries[index]?.[1] ?? 0);
  });
  const automaton = { columns, next, flags };
  linkSuffixes(automaton);
  if (stateCount > 2 ** 14) throw new RangeError("Too many phrases: a transition holds 14 bits of state");
  for (const byte of stopBytes) columns[byte] = stopColumn;
  for (let cell = 0; cell < stateCount * columnCount; cell++) {
    const state = cell % columnCount === skipColumn ? Math.floor(cell / columnCount) : (next[cell] ?? 0);
    next[cell] = cell % columnCount === stopColumn ? stops : state * 4 + (flags[state] === 0 ? 0 : hasFlags);
  }
  return automaton;
}
