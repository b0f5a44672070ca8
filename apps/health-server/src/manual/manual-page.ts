// core: pure
import { escapeHtml, type PlainPage } from "../api/plain-page.ts";
import type { Manual, ManualPage } from "./manual.ts";
import { searchForm } from "./search-page.ts";

/** A page of the manual with the list of its sections. @param above HTML that stands before its title. */
export function manualPage({ title, sections, html }: ManualPage, above: string): PlainPage {
  const links = sections.map(({ id, text }) => `<li><a href="#${id}">${escapeHtml(text)}</a></li>`);
  return {
    title,
    main: searchForm("") + above + html,
    nav: links.length < 2 ? "" : `<h2>On this page</h2><ul>${links.join("")}</ul>`,
  };
}

/** Links to the pages above this one, such as the list of decisions above a decision. */
export function crumbs({ pages }: Manual, path: string): string {
  const links = Object.entries(pages)
    .filter(([above]) => path.startsWith(`${above}/`))
    .map(([above, { title }]) => `<a href="${above}">${escapeHtml(title)}</a>`);
  return links.length === 0 ? "" : `<p class="crumb">${links.join(" / ")}</p>`;
}
