// core: pure

/** A searchable part of a document, as plain text. */
export interface SearchSection {
  readonly address: string;
  readonly page: string;
  /** Equals `page` for the introduction. */
  readonly heading: string;
  /** One paragraph or table row per line. */
  readonly text: string;
}

const maxResults = 15;
const maxQueryLength = 200;
const excerptLength = 200;
const stopWords: ReadonlySet<string> = new Set(
  `a about an and are be between can did do does for from get happen happens how i if in is it many me mean much my need of on
  our should that the there to was we what when where which who why will with`.split(/\s+/),
);

/**
 * Indexes the sections. The returned function ranks them for a query, with `text` reduced to an excerpt. A section must
 * contain every word of a short query, and half the words of a question. Case, punctuation and common English endings are ignored.
 */
export function createTextSearch(sections: readonly SearchSection[]): (query: string) => SearchSection[] {
  const index = sections.map((section) => ({
    section,
    heading: normalized(section.heading),
    page: normalized(section.page),
    all: normalized(`${section.page} ${section.heading} ${section.text}`),
  }));
  const meanLength = index.reduce((sum, { all }) => sum + all.length, 0) / index.length;
  return (query) => {
    const typed = query.slice(0, maxQueryLength);
    const words = wordsOf(typed);
    const terms = words
      .filter((word) => !stopWords.has(word))
      .map(stem)
      // Short words and numbers must match exactly: "MIG" is not "migration".
      .map((word) => (word.length <= 4 ? ` ${word} ` : ` ${word}`));
    if (terms.length === 0) return [];
    const required = words.length <= 2 ? terms.length : Math.ceil(terms.length / 2);
    const rarities = terms.map((term) =>
      Math.log(1 + index.length / (1 + index.filter(({ all }) => all.includes(term)).length)),
    );
    const total = rarities.reduce((sum, rarity) => sum + rarity, 0);
    /** The mean over the terms, in which rare ones count more. */
    const mean = (measure: (term: string) => number): number =>
      terms.reduce((sum, term, at) => sum + measure(term) * (rarities[at] ?? 0), 0) / total;
    const coverage = (text: string): number => mean((term) => Number(text.includes(term)));
    const phrase = normalized(typed);
    const relevance = (text: string): number => coverage(text) + (text.includes(phrase) ? 1 : 0);
    // As in BM25, repetitions saturate, and count less in a long section.
    const frequency = (text: string): number =>
      mean((term) => {
        const count = text.split(term).length - 1;
        return count / (count + 0.5 + text.length / meanLength);
      });
    return index
      .filter(({ all }) => terms.filter((term) => all.includes(term)).length >= required)
      .map(({ section, heading, page, all }) => ({
        section,
        score:
          (relevance(heading) + coverage(page) / 2 + relevance(all) / 2 + 2 * frequency(all)) *
          coverage(all) *
          weightOf(section),
      }))
      .sort((a, b) => b.score - a.score)
      .slice(0, maxResults)
      .map(({ section }) => {
        const lines = section.text.split("\n").filter((line) => line.trim() !== "");
        const scores = lines.map((line) => relevance(normalized(line)));
        return { ...section, text: excerpt(lines[scores.indexOf(Math.max(...scores))] ?? "", terms) };
      });
  };
}

/** Background material ranks below the guides and the reference. */
function weightOf({ address }: SearchSection): number {
  return /\b(?:changelog|compatibility|decisions|algorithms|benchmark-methods|packages|apps|deploy)\b/.test(
    address,
  )
    ? 0.25
    : 1;
}

function excerpt(line: string, terms: readonly string[]): string {
  const words = line.trim().split(/\s+/);
  const match = words.findIndex((word) => terms.some((term) => normalized(word).includes(term)));
  const start = line.length <= excerptLength ? 0 : Math.max(0, match - 8);
  const text = (start > 0 ? "… " : "") + words.slice(start).join(" ");
  return text.length <= excerptLength ? text : `${text.slice(0, excerptLength).replace(/ \S*$/, "")} …`;
}

function normalized(text: string): string {
  return ` ${wordsOf(text).map(stem).join(" ")} `;
}

function wordsOf(text: string): string[] {
  return text.toLowerCase().match(/[\p{L}\d]+/gu) ?? [];
}

function stem(word: string): string {
  return word
    .replace(/(?<=..[^s])s$/, "")
    .replace(/(?<=...)(?:ing|ed|e)$/, "")
    .replace(/(?<=..)([a-z])\1$/, "$1");
}
