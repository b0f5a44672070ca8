import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { manualName } from "../packages/presentation/src/manual/page-name.ts";

/** Code comes first, so that link syntax inside it is skipped. */
const codeOrLink = /(`+).*?\1|!?\[((?:`[^`]+`|[^[\]`])*)\]\(([^)\s]+)\)/gs;

/**
 * Rewrites the relative Markdown links of a package before it is packed. A link to a shipped file stays a link.
 * The project has no public URL, so any other link becomes text that says where to find the target.
 *
 * @param directory A copy of the package's files.
 * @param origin The repository directory that its README comes from. All other files keep their repository paths.
 */
export function rewritePackedLinks(directory: string, origin: string): void {
  const readme = join(origin, "README.md");
  const shippedPath = (target: string): string | null => {
    if (target === readme || target === origin) return "README.md";
    return target !== "README.md" && existsSync(join(directory, target)) ? target : null;
  };
  for (const page of globSync("**/*.md", { cwd: directory, exclude: ["node_modules", "dist"] })) {
    const source = page === "README.md" ? readme : page;
    const rewrite = (match: string, _code: unknown, text: string, href: string | undefined): string => {
      if (href === undefined || /^(?:\w+:|#)/.test(href)) return match;
      const [file = "", fragment = ""] = href.split(/(?=#)/);
      const target = join(dirname(source), file).replace(/\/$/, "");
      const shipped = shippedPath(target);
      if (shipped === null) return `${text} (${locationOf(target, fragment, source, text)})`;
      return match.replace(`](${href})`, `](${relative(dirname(page), shipped) || "."}${fragment})`);
    };
    const path = join(directory, page);
    writeFileSync(path, readFileSync(path, "utf8").replace(codeOrLink, rewrite));
  }
}

function locationOf(target: string, fragment: string, source: string, text: string): string {
  const name = target.replace(/(?:\/README)?\.md$/, "");
  if (/^docs\/[^.]+$|^CHANGELOG$/.test(name)) return `\`ringrift manual ${manualName(target)}${fragment}\``;
  const packageName = /^(?:apps|packages)\/([^/]+)$/.exec(name)?.[1];
  if (packageName === undefined)
    return `${text === target ? "" : `\`${target}${fragment}\` `}in the source repository`;
  // Servers render every README that the manual links to.
  if (source.startsWith("docs/")) return `/manual/${name}${fragment} on a server`;
  return `\`@ringrift/${packageName}/README.md${fragment}\``;
}
