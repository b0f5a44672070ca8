// core: pure

/** The directories of `docs/`. They organize the files, but are not part of a page's name or URL. */
const directory = /^(?:getting-started|job-owners|operators|security|reference|internals|images)\/(?=.)/;

/**
 * The name of a manual page or image, from its name or its path.
 *
 * @example
 * manualName("docs/operators/rules.md"); // "rules"
 */
export function manualName(path: string): string {
  return path
    .replace(/^docs(?:\/|$)/, "")
    .replace(directory, "")
    .replace(/(?:(?:^|\/)README)?\.md$|\/$/i, "")
    .replace(/^CHANGELOG$/, "changelog")
    .replace(/^$/, "index");
}

/** The sections that messages name like a page, as `PAGE#SECTION`. */
export const namedSections: ReadonlyMap<string, string> = new Map([
  ["mutual-tls", "tls#mutual-tls"],
  ["stacks", "hangs#stack-traces"],
]);
