// Keep this file free of imports and of syntax newer than ES2015: an old Node must get far enough to say what is wrong.

/**
 * Ends the program with one line on stderr when Node is older than `major.minor`.
 * Call it before importing anything else: `requireNode(22, 13); await import("./program.js")`.
 */
export function requireNode(major: number, minor: number = 0): void {
  const message = nodeVersionProblem(process.versions.node, major, minor);
  if (message !== null) {
    process.stderr.write(`${message}\n`);
    process.exit(1);
  }
}

/** The message for a user of Node `version`, or null when it is new enough. */
export function nodeVersionProblem(version: string, major: number, minor: number = 0): string | null {
  const [foundMajor = 0, foundMinor = 0] = version.split(".").map(Number);
  if (foundMajor > major || (foundMajor === major && foundMinor >= minor)) return null;
  const needed = minor === 0 ? `${major}` : `${major}.${minor}`;
  return `RingRift requires Node.js ${needed} or later (found ${version}). Install it from https://nodejs.org/.`;
}
