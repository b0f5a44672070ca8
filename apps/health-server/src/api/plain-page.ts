// core: pure
import { pageStyle } from "./page-style.ts";

/** A page for people to read. Its links begin at the root of the server, such as `/manual`. */
export interface PlainPage {
  /** As text. The other parts are HTML. */
  readonly title: string;
  readonly main: string;
  /** Stands beside the text, and after it on a phone. It may be empty. */
  readonly nav: string;
}

const places = [
  ["/", "Dashboard"],
  ["/runbooks", "Runbooks"],
  ["/manual", "Manual"],
  ["/docs", "API"],
] as const;

/**
 * The whole page. Its links are relative, so they also work behind a proxy that adds a path.
 *
 * @param path As the reader has asked for it.
 */
export function plainPage({ title, main, nav }: PlainPage, path: string): string {
  const [, first, ...deeper] = path.split("/");
  const links = places.map(
    ([to, name]) => `<a href="${to}"${to === `/${first}` ? ' aria-current="true"' : ""}>${name}</a>`,
  );
  const jump = nav === "" ? "" : '<a class="jump" href="#page:contents">Contents</a>';
  // No heading has a colon in its anchor.
  const side = nav === "" ? "" : `<nav class="side" id="page:contents" aria-label="Contents">${nav}</nav>`;
  const root = "../".repeat(deeper.length) || "./";
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
<title>${escapeHtml(title)}</title><link rel="icon" href="data:,"><style>${pageStyle}</style></head><body>
<header class="top"><a class="name" href="/">RingRift Health</a><nav aria-label="Server">${links.join("")}</nav></header>
<div class="sheet"><main>${jump}${main}</main>${side}</div>
<footer>${links.join("")}</footer></body></html>
`.replace(/ (href|src|action)="\//g, ` $1="${root}`);
}

/** A remark that stands out, above the title of a page. */
export function notice(text: string): string {
  return `<p class="say">${inline(text)}</p>`;
}

/** Paragraphs as HTML; an empty line lies between them. */
export function prose(text: string): string {
  return text === ""
    ? ""
    : text
        .split("\n\n")
        .map((part) => `<p>${inline(part)}</p>`)
        .join("");
}

/** Text as HTML; what is between backquotes is code. */
export function inline(text: string): string {
  return escapeHtml(text).replace(/`([^`]+)`/g, "<code>$1</code>");
}

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (sign) => entities[sign] ?? sign);
}
