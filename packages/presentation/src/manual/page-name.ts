// core: pure

/** The directories of `docs/`. They organize the files, but are not part of a page's name or URL. */
const directory = /^(?:getting-started|job-owners|operators|security|reference|internals|images)\/(?=.)/;

/**
 * The name of a manual page or image, from its name or its path in any release.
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
