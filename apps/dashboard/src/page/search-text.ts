// core: pure

/** Extracts the search term from pasted text, such as a kernel log line. */
export function searchTerm(pasted: string): string {
  const text = pasted.trim().replace(/\s+/g, " ");
  const [, kind, code] = /(?:^|[ (])(s?xid) ?(?:\([^)]*\))?:? ?(\d{1,5})(?![\w-])/i.exec(text) ?? [];
  if (kind !== undefined) return `${kind.length === 4 ? "SXid" : "Xid"} ${Number(code)}`;
  return text.slice(0, 200);
}

/** Whether a text contains every word of the query, ignoring case. A quoted phrase matches only whole words. */
export function textMatcher(query: string): (text: string) => boolean {
  const words = (text: string): string => ` ${text.replace(/[^\p{L}\p{N}]+/gu, " ").trim()} `;
  const parts = query.toLowerCase().match(/"[^"]+"|\S+/g) ?? [];
  return (text) => {
    const lower = text.toLowerCase();
    return parts.every((part) =>
      /^".+"$/.test(part) ? words(lower).includes(words(part)) : lower.includes(part),
    );
  };
}
