import { globSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { escapeHtml } from "../../apps/health-server/src/api/plain-page.ts";
import type { Manual, ManualFile, ManualPage } from "../../apps/health-server/src/manual/manual.ts";
import { markdownPage } from "./markdown-page.ts";
import { type Place, pictureTypes, placeOf } from "./places.ts";

/** The manual of a repository as its servers show it: all pages of `docs/`, and what their links lead to. */
export function bundleManual(root: string = join(import.meta.dirname, "../..")): Manual {
  const read = (source: string): string => readFileSync(join(root, source), "utf8");
  // A loop over a Map also meets what is added meanwhile.
  const wanted = new Map<string, Place>();
  const want = (source: string): string | null => {
    const place = placeOf(root, source);
    if (place !== null) wanted.set(place.path, place);
    return place?.path ?? null;
  };
  const pageIn = (folder: string, markdown: string): ManualPage =>
    markdownPage(markdown, (link) => {
      if (/^(?:https?:|mailto:|#)/.test(link)) return link;
      const [file = "", anchor] = link.split("#");
      const path = want(join(folder, decodeURI(file)).replace(/\/$/, ""));
      return path === null || anchor === undefined ? path : `${path}#${anchor}`;
    });
  const folderText = (folder: string): string => {
    const links = namesIn(join(root, folder)).map((name) => {
      const title = name.endsWith(".md") ? /^# (.+)/.exec(read(join(folder, name)))?.[1] : undefined;
      return `- [${title ?? name}](${encodeURI(name)})`;
    });
    const name = basename(folder);
    return `# ${folder.startsWith("docs/") ? name.charAt(0).toUpperCase() + name.slice(1) : folder}\n\n${links.join("\n")}`;
  };

  const pages: Record<string, ManualPage> = {};
  const files: Record<string, ManualFile> = {};
  for (const source of globSync("docs/**/*.md", { cwd: root }).sort()) want(source);
  for (const { source, path, form } of wanted.values()) {
    if (form === "page") pages[path] = pageIn(dirname(source), read(source));
    if (form === "folder") pages[path] = pageIn(source, folderText(source));
    if (form === "file")
      files[path] = { source, type: pictureTypes[extname(source)] ?? "text/plain; charset=UTF-8" };
  }
  const redirects: Manual["redirects"] = JSON.parse(read("docs/redirects.json"));
  for (const [from, to] of Object.entries(redirects)) {
    const [name, id] = from.split("#");
    const page = pages[`/manual/${name}`];
    if (page === undefined || id === undefined) continue;
    // A server never sees the fragment of a URL, so the old page shows a link when the anchor is its target.
    const title = escapeHtml(pages[`/manual/${to.replace(/#.*/, "")}`]?.title ?? to);
    const note = `<p class="moved" id="${id}">This section has moved to <a href="/manual/${to}">${title}</a>.</p>\n`;
    pages[`/manual/${name}`] = { ...page, html: note + page.html };
  }
  // `docs/` contains the index and the runbooks.
  return { pages: pages as Manual["pages"], files, redirects };
}

function namesIn(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => !name.startsWith("."))
    .sort();
}

// A server that runs from its sources reads this output.
if (import.meta.main) process.stdout.write(JSON.stringify(bundleManual()));
