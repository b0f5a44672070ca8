import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { createTextSearch, manualName, namedSections } from "@ringrift/presentation/internal";
import { RingRiftError } from "@ringrift/protocol";
import { capitalized, nearestName } from "@ringrift/protocol/internal";
import { wrap } from "../screens/table.ts";
import { linksIn, type Section, sectionsOf, withSubsections } from "./markdown.ts";
import { pageScreen } from "./page-screen.ts";
import { searchScreen, searchSections } from "./search.ts";

/** The pages whose sections have names of their own, and the depth of these sections. */
const catalogs = { runbooks: 3, checks: 2 } as const;

/** The manual and the files to copy, as they lie in the folder of the package. */
export class InstalledManual {
  readonly #root: string;
  /** Paths in the package, by the name of the page. */
  readonly #pages: ReadonlyMap<string, string>;
  /** Paths in the package. */
  readonly #files: readonly string[];

  /** @throws RingRiftError where the manual is missing */
  constructor(root: string) {
    if (!["docs", "deploy", "CHANGELOG.md"].every((part) => existsSync(join(root, part))))
      throw new RingRiftError(`Manual not found in ${root}.`, {
        code: "PROGRAM_MISSING",
        nextStep: "Reinstall RingRift, or open /manual on any server.",
      });
    const filesIn = (folder: string): string[] =>
      readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => relative(root, join(entry.parentPath, entry.name)))
        .sort();
    const pages = [...filesIn("docs").filter((path) => path.endsWith(".md")), "CHANGELOG.md"];
    this.#root = root;
    this.#pages = new Map(pages.map((path) => [nameOf(path), path]));
    this.#files = filesIn("deploy");
  }

  /** The pages in the order of the index, and where they are on this host. */
  contents(): string {
    const groups = ofDepth(this.#sectionsOf("index"), 2).map((group) => {
      const lines = linksIn(group)
        .map((target) => nameOf(join("docs", target)))
        .map((name) => `  ${name.padEnd(22)} ${this.#titleOf(name)}`);
      return `${group.title}:\n${lines.join("\n")}\n`;
    });
    const places = [
      ["Markdown sources", "docs"],
      ["Deployment files (systemd, Kubernetes, Prometheus, Grafana, Ansible)", "deploy"],
    ].map(([what, folder = ""]) => `${wrap(`${what}:`, 0)}\n  ${join(this.#root, folder)}`);
    const how =
      "Run `ringrift manual PAGE` to print a page, runbook (gpu_lost), check (gpu) or deployment file (recovery-role.yaml). To search, run `ringrift manual --search TEXT`.";
    return [groups.join("\n").trimEnd(), wrap(how, 0), places.join("\n")].join("\n\n");
  }

  /**
   * A page or a section for a terminal, a file as it is, or what a folder has.
   *
   * @param typed A name, or a path as in a link.
   * @throws RingRiftError for a name that the manual does not have
   */
  text(typed: string): string {
    const [name, anchor] = this.#resolve(typed);
    if (this.#pages.has(name)) return this.#pageText(name, anchor);
    const entries = this.#entries();
    const entry = entries.find(({ page, id }) => name === id || name === `${page}/${id}`);
    if (entry !== undefined) return this.#pageText(entry.page, entry.id);
    const file = this.#files.find((one) => [one.toLowerCase(), basename(one).toLowerCase()].includes(name));
    if (file !== undefined) return this.#read(file).trimEnd();
    const files = this.#files.filter((one) => one.startsWith(`${name}/`));
    if (files.length > 0) return files.map((one) => join(this.#root, one)).join("\n");
    const pages = [...this.#pages.keys()].filter((one) => one.startsWith(`${name}/`));
    if (pages.length > 0) return pages.map((one) => `${one}\n${wrap(this.#titleOf(one), 4)}`).join("\n");

    const names = [
      ...this.#pages.keys(),
      ...entries.map(({ id }) => id),
      ...this.#files.map((one) => basename(one)),
    ];
    const near = nearestName(name, names) ?? nearestName(basename(name), names);
    throw new RingRiftError(`Manual page "${typed.slice(0, 100)}" not found.`, {
      code: "NO_SUCH_PAGE",
      nextStep: `${near === null ? "" : `Did you mean ${near}? `}\`ringrift manual\` lists the pages, and --search searches their text.`,
    });
  }

  /**
   * The sections that best match a query. Excerpts are verbatim.
   *
   * @param command How to run `ringrift` on this host.
   * @throws RingRiftError if there are none
   */
  search(query: string, command = "ringrift"): string {
    const sections = [...this.#pages.keys()]
      .filter((name) => name !== "index")
      .flatMap((name) => searchSections(name, this.#sectionsOf(name)));
    const results = createTextSearch(sections)(query);
    if (results.length > 0) return searchScreen(results, command);
    throw new RingRiftError(`No results for "${query.slice(0, 100)}".`, {
      code: "NO_SUCH_PAGE",
      nextStep: "Try other words, or run `ringrift manual` to list the pages.",
    });
  }

  #resolve(typed: string): readonly [name: string, anchor: string | undefined] {
    const [path = "", anchor] = typed.split("#");
    const name = path.startsWith("custom:") ? "custom-checks" : nameOf(path);
    const [page = "", section] = (namedSections.get(name) ?? name).split("#");
    return [page, anchor ?? section];
  }

  #pageText(name: string, anchor: string | undefined): string {
    const all = this.#sectionsOf(name);
    const sections = anchor === undefined ? all : withSubsections(all, anchor);
    if (sections.length === 0)
      throw new RingRiftError(`Section "${anchor?.slice(0, 100)}" not found on page ${name}.`, {
        code: "NO_SUCH_PAGE",
        nextStep: `Available sections: ${ofDepth(all, 2)
          .map((section) => section.anchor)
          .join(", ")}.`,
      });
    // A single runbook includes its shared procedures, so that it is complete during an incident.
    const isRunbook = name === "runbooks" && sections.length === 1;
    const shared = isRunbook ? sections.flatMap(linksIn).filter((link) => /^#.*-procedure$/.test(link)) : [];
    const procedures = shared.flatMap((link) => withSubsections(all, link.slice(1)));
    return pageScreen([...sections, ...procedures], (target) =>
      shared.includes(target) ? null : this.#wayTo(name, target),
    );
  }

  #wayTo(page: string, target: string): string | null {
    if (/^\w+:/.test(target)) return target;
    const [file = "", anchor] = target.split("#");
    const own = this.#pages.get(page) ?? "";
    const path = file === "" ? own : join(dirname(own), file);
    const name = nameOf(path);
    if (this.#pages.has(name) || name === "decisions")
      return `\`ringrift manual ${name}${anchor === undefined ? "" : `#${anchor}`}\``;
    if (existsSync(join(this.#root, path))) return join(this.#root, path);
    // Servers show the READMEs of programs and packages.
    return /^(?:apps|packages)\/[^/]+$/.test(name) ? `/manual/${name} on a server` : null;
  }

  #entries(): readonly { readonly page: string; readonly id: string }[] {
    return Object.entries(catalogs).flatMap(([page, depth]) =>
      ofDepth(this.#sectionsOf(page), depth).map(({ anchor }) => ({ page, id: anchor })),
    );
  }

  #titleOf(name: string): string {
    const [heading = ""] = /^# .*/m.exec(this.#source(name)) ?? [];
    return sectionsOf(heading)[0]?.title ?? capitalized(name);
  }

  #sectionsOf(name: string): readonly Section[] {
    return sectionsOf(this.#source(name));
  }

  #source(name: string): string {
    const path = this.#pages.get(name);
    return path === undefined ? "" : this.#read(path);
  }

  #read(path: string): string {
    return readFileSync(join(this.#root, path), "utf8");
  }
}

/** `rules` of `docs/operators/rules.md` and of `/manual/rules`, also with the full stop of the sentence that it was copied from. */
function nameOf(path: string): string {
  return manualName(path.toLowerCase().replace(/^\/?(?:manual\/)?|\.$/g, ""));
}

function ofDepth(sections: readonly Section[], depth: number): readonly Section[] {
  return sections.filter((section) => section.depth === depth);
}
