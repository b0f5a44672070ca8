// core: pure
import { escapeHtml, type PlainPage } from "../api/plain-page.ts";
import type { Manual } from "./manual.ts";
import { searchForm } from "./search-page.ts";

/** A page of the manual, beside the list of all pages. @param above HTML that precedes its title. */
export function manualPage({ pages, groups }: Manual, path: string, above: string): PlainPage {
  const { title, sections, html } = pages[path] ?? pages["/manual"];
  const item = (href: string, text: string): string =>
    `<li><a href="${href}"${href === path ? ' aria-current="page"' : ""}>${escapeHtml(text)}</a></li>`;
  const current = groups.find((group) => group.pages.some((page) => page.path === path)) ?? groups[0];
  const pageList = groups.map((group) => {
    const items = group.pages.map((page) => item(page.path, page.title)).join("");
    return `<details${group === current ? " open" : ""}><summary>${escapeHtml(group.title)}</summary><ul>${items}</ul></details>`;
  });
  const sectionItems = sections.map(({ id, text }) => item(`#${id}`, text)).join("");
  // The sections of the index are the groups.
  const hasSections = sections.length >= 2 && path !== "/manual";
  return {
    title,
    main: searchForm("") + above + html,
    nav: `${hasSections ? `<h2>On this page</h2><ul>${sectionItems}</ul>` : ""}<h2>Manual</h2>${pageList.join("")}`,
  };
}

/** Links to the pages above this one, such as the list of decisions above a decision. */
export function crumbs({ pages }: Manual, path: string): string {
  const links = Object.entries(pages)
    .filter(([above]) => path.startsWith(`${above}/`))
    .map(([above, { title }]) => `<a href="${above}">${escapeHtml(title)}</a>`);
  return links.length === 0 ? "" : `<p class="crumb">${links.join(" / ")}</p>`;
}
