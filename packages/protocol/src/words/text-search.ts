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
  "a an and are can do does for how i in is it my of on the to was what which why with".split(" "),
);

/**
 * Indexes the sections. The returned function finds those that contain every word of a query, best match first,
 * with `text` reduced to an excerpt. Case, punctuation and common English endings are ignored.
 */
export function createTextSearch(sections: readonly SearchSection[]): (query: string) => SearchSection[] {
  const index = sections.map((section) => ({
    section,
    heading: normalized(section.heading),
    all: normalized(`${section.page} ${section.heading} ${section.text}`),
  }));
  return (query) => {
    const typed = query.slice(0, maxQueryLength);
    const terms = wordsOf(typed)
      .filter((word) => !stopWords.has(word))
      .map(stem)
      // Short words and numbers must match exactly: "MIG" is not "migration".
      .map((word) => (word.length <= 4 ? ` ${word} ` : ` ${word}`));
    if (terms.length === 0) return [];
    const phrase = normalized(typed);
    const relevance = (text: string): number =>
      terms.filter((term) => text.includes(term)).length / terms.length + (text.includes(phrase) ? 2 : 0);
    return index
      .filter(({ all }) => terms.every((term) => all.includes(term)))
      .map(({ section, heading, all }) => ({
        section,
        score:
          (relevance(heading) * (section.heading === section.page ? 3 : 2) +
            relevance(all) +
            Math.log(all.split(phrase).length)) *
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
  return /\b(?:changelog|decisions|packages|apps|deploy)\b/.test(address) ? 0.25 : 1;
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
  return word.replace(/(?<=..[^s])s$/, "").replace(/(?<=...)(?:ing|ed|e)$/, "");
}
