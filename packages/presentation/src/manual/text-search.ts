// core: pure
import MiniSearch from "minisearch";
import { stemmer } from "stemmer";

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
/** They say what a reader wants to do with the subject, and rarely appear beside it. */
const intentTerms: ReadonlySet<string> = new Set(termsOf("set up setup configure enable use"));

/** Indexes the sections. The returned function ranks them for a query, with `text` reduced to an excerpt. */
export function createTextSearch(sections: readonly SearchSection[]): (query: string) => SearchSection[] {
  const index = new MiniSearch<SearchSection & { readonly id: number }>({
    fields: ["page", "heading", "text"],
    storeFields: ["address", "page", "heading", "text"],
    tokenize: termsOf,
    searchOptions: {
      boost: { heading: 2 },
      boostTerm: (term) => (intentTerms.has(term) ? 0.1 : 1),
      boostDocument: (_id, _term, section) => weightOf(String(section?.address)),
      // Short words and numbers must match exactly: "MIG" is not "migration".
      prefix: (term) => term.length > 4,
      fuzzy: (term) => (term.length > 6 ? 1 : false),
    },
  });
  index.addAll(sections.map((section, id) => ({ ...section, id })));
  return (query) => {
    const typed = query.slice(0, maxQueryLength);
    return index
      .search(typed)
      .slice(0, maxResults)
      .map(({ address, page, heading, text, terms }) => ({
        address,
        page,
        heading,
        text: excerpt(text, terms),
      }));
  };
}

/** Background material ranks below the guides and the reference. */
function weightOf(address: string): number {
  return /\b(?:changelog|compatibility|decisions|algorithms|benchmark-methods|packages|apps|deploy)\b/.test(
    address,
  )
    ? 0.25
    : 1;
}

/** The line with the most matching terms, shortened around the first. */
function excerpt(text: string, terms: readonly string[]): string {
  const matchesIn = (part: string): number =>
    new Set(termsOf(part).filter((term) => terms.includes(term) && !intentTerms.has(term))).size;
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  const counts = lines.map(matchesIn);
  const line = lines[counts.indexOf(Math.max(...counts))] ?? "";
  const words = line.trim().split(/\s+/);
  const start = line.length <= excerptLength ? 0 : Math.max(0, words.findIndex(matchesIn) - 8);
  const shown = (start > 0 ? "… " : "") + words.slice(start).join(" ");
  return shown.length <= excerptLength ? shown : `${shown.slice(0, excerptLength).replace(/ \S*$/, "")} …`;
}

/** Letters and digits are separate terms, so that "xid79" finds "Xid 79". */
function termsOf(text: string): string[] {
  const words = text.toLowerCase().match(/\p{L}+|\d+/gu) ?? [];
  return words.filter((word) => !stopWords.has(word)).map(stemmer);
}
