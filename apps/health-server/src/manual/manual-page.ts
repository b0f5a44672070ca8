// core: pure
import { escapeHtml, type PlainPage } from "../api/plain-page.ts";
import type { Manual } from "./manual.ts";
import { searchForm } from "./search-page.ts";

/** A page of the manual, beside the list of all pages. @param above HTML that precedes its title. */
export function manualPage({ pages, groups }: Manual, path: string, above: string): PlainPage {
  const { title, sections, html } = pages[path] ?? pages["/manual"];
  const item = (href: string, text: string): string => `<li><a href="${href}">${escapeHtml(text)}</a></li>`;
  const sectionList =
    sections.length < 2 ? "" : `<ul>${sections.map(({ id, text }) => item(`#${id}`, text)).join("")}</ul>`;
  const current = groups.find((group) => group.pages.some((page) => page.path === path));
  const lists = groups.map((group) => {
    const items = group.pages.map((page) =>
      page.path === path
        ? `<li><a href="${path}" aria-current="page">${escapeHtml(page.title)}</a>${sectionList}</li>`
        : item(page.path, page.title),
    );
    const open = group === (current ?? groups[0]) ? " open" : "";
    return `<details${open}><summary>${escapeHtml(group.title)}</summary><ul>${items.join("")}</ul></details>`;
  });
  // The index is the same list, and pages such as package READMEs are not in it.
  const isUnlisted = current === undefined && path !== "/manual" && sectionList !== "";
  return {
    title,
    main: searchForm("") + above + html,
    nav: `${isUnlisted ? `<h2>On this page</h2>${sectionList}` : ""}<h2>Manual</h2>${lists.join("")}`,
  };
}

/** Links to the pages above this one, such as the list of decisions above a decision. */
export function crumbs({ pages }: Manual, path: string): string {
  const links = Object.entries(pages)
    .filter(([above]) => path.startsWith(`${above}/`))
    .map(([above, { title }]) => `<a href="${above}">${escapeHtml(title)}</a>`);
  return links.length === 0 ? "" : `<p class="crumb">${links.join(" / ")}</p>`;
}
