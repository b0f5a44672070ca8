import { escapeHtml } from "../../apps/health-server/src/api/plain-page.ts";
import type { Manual, ManualPage } from "../../apps/health-server/src/manual/manual.ts";

/**
 * Adds the anchor of each moved section to the page that its old URL opens. A server never sees the fragment of a
 * URL, so it cannot redirect one, and a browser keeps the fragment when the page is redirected.
 */
export function keepMovedAnchors(pages: Record<string, ManualPage>, redirects: Manual["redirects"]): void {
  for (const [from, to] of Object.entries(redirects)) {
    const [oldName = "", oldId] = from.split("#");
    const [newName = "", newId] = to.split("#");
    const path = pathOf(redirects[oldName] ?? oldName);
    const page = pages[path];
    if (page === undefined || oldId === undefined || page.html.includes(` id="${oldId}"`)) continue;
    const title = escapeHtml(pages[pathOf(newName)]?.title ?? to);
    const link = `<a href="${pathOf(newName)}${newId === undefined ? "" : `#${newId}`}">${title}</a>`;
    const heading = new RegExp(newId === undefined ? "<h1 " : `<h\\d id="${newId}"`);
    const html =
      path === pathOf(newName)
        ? page.html.replace(heading, `<span id="${oldId}"></span>$&`)
        : `<p class="moved" id="${oldId}">This section has moved to ${link}.</p>\n${page.html}`;
    pages[path] = { ...page, html };
  }
}

function pathOf(name: string): string {
  if (name === "index") return "/manual";
  return name === "runbooks" ? "/runbooks" : `/manual/${name}`;
}
