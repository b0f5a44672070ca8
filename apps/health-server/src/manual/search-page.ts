// core: pure
import type { SearchSection } from "@ringrift/presentation/internal";
import { escapeHtml, type PlainPage } from "../api/plain-page.ts";

export function searchForm(query: string): string {
  return `<form class="search" role="search" action="/manual"><input type="search" name="q" aria-label="Search the manual" placeholder="Search the manual" value="${escapeHtml(query)}"><button>Search</button></form>`;
}

export function searchPage(query: string, results: readonly SearchSection[]): PlainPage {
  const items = results.map(({ address, page, heading, text }) => {
    const title = heading === page ? page : `${page} › ${heading}`;
    return `<p><a href="${address}"><b>${escapeHtml(title)}</b></a><br>${escapeHtml(text)}</p>`;
  });
  const empty = '<p>No results. Try other words, or browse the <a href="/manual">index</a>.</p>';
  return {
    title: "Search results",
    main: `${searchForm(query)}<h1>Search results</h1>${items.join("\n") || empty}`,
    nav: "",
  };
}
