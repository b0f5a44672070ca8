import { statSync } from "node:fs";
import { join } from "node:path";
import { manualName } from "../../packages/presentation/src/manual/page-name.ts";

/** Where a server has a file or a folder of the repository. */
export interface Place {
  /** In the repository. A folder with a README is that README. */
  readonly source: string;
  /** On the server, such as `/manual/install`. */
  readonly path: string;
  /** A file is shown as it lies in the package. A server has no page for one that is missing. */
  readonly form: "page" | "folder" | "file" | "missing";
}

export const pictureTypes: Readonly<Record<string, string>> = {
  ".png": "image/png",
  ".jpg": "image/jpeg",
  ".webp": "image/webp",
  ".gif": "image/gif",
  ".svg": "image/svg+xml",
};

/** @returns null for what only developers need, such as a source file */
export function placeOf(root: string, source: string): Place | null {
  const look = (name: string) => statSync(join(root, name), { throwIfNoEntry: false });
  const found = look(source);
  const readme = join(source, "README.md");
  if (found?.isDirectory() === true && look(readme) !== undefined) return placeOf(root, readme);
  const path = pathOf(source);
  if (found === undefined) return { source, path, form: "missing" };
  const form = formOf(source, found.isDirectory());
  return form === null ? null : { source, path, form };
}

function formOf(source: string, isFolder: boolean): Place["form"] | null {
  if (/^(?:(?:apps|packages)\/[^/]+\/)?README\.md$/.test(source)) return "page";
  if (!/^(?:docs\/|deploy(?:\/|$)|LICENSE$|CHANGELOG\.md$)/.test(source)) return null;
  if (isFolder) return "folder";
  return source.endsWith(".md") ? "page" : "file";
}

function pathOf(source: string): string {
  if (source === "README.md") return "/manual/about";
  const name = manualName(source);
  if (name === "index") return "/manual";
  return /^runbooks(?:\/|$)/.test(name) ? `/${name}` : `/manual/${name}`;
}
