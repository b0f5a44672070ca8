import { globSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { sectionsOf } from "../../apps/cli/src/manual/markdown.ts";
import { searchSections } from "../../apps/cli/src/manual/search.ts";
import type {
  Manual,
  ManualFile,
  ManualPage,
  PageGroup,
} from "../../apps/health-server/src/manual/manual.ts";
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
  const searchable = [...wanted.values()].filter(({ path, form }) => form === "page" && path !== "/manual");
  // `docs/` contains the index and the runbooks.
  return {
    pages: pages as Manual["pages"],
    searchSections: searchable.flatMap(({ source, path }) => searchSections(path, sectionsOf(read(source)))),
    groups: groupsOf(pages["/manual"]?.html ?? ""),
    files,
  };
}

/** The links below each heading of the index. */
function groupsOf(index: string): PageGroup[] {
  const textOf = (html = ""): string => html.replaceAll("&#39;", "'").replace(/<[^>]*>/g, "");
  return [...index.matchAll(/<h2 [^>]*>(.*?)<\/h2>(.*?)(?=<h2 |$)/gs)].map(([, title, body = ""]) => ({
    title: textOf(title),
    pages: [...body.matchAll(/<a href="([^"]*)">(.*?)<\/a>/g)].map(([, path = "", text]) => ({
      path,
      title: textOf(text),
    })),
  }));
}

function namesIn(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => !name.startsWith("."))
    .sort();
}

// A server that runs from its sources reads this output.
if (import.meta.main) process.stdout.write(JSON.stringify(bundleManual()));
