import { closeSync, openSync, readdirSync, readFileSync, readSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { followLinks } from "@ringrift/probe-kit/internal";

const maxConfigFiles = 256;
const maxFileBytes = 8 * 1024 * 1024;

/** Where this process finds the regular file that `path` names inside `root`; null if there is none. */
export function fileIn(root: string, path: string): string | null {
  try {
    const file = followLinks(root, join(root, resolve("/", path)));
    return statSync(file, { throwIfNoEntry: false })?.isFile() ? file : null;
  } catch {
    return null;
  }
}

/** Empty if the file is missing, unreadable or too large. */
export function textIn(root: string, path: string): string {
  try {
    const file = fileIn(root, path);
    return file === null || statSync(file).size > maxFileBytes ? "" : readFileSync(file, "utf8");
  } catch {
    return "";
  }
}

/** The directories in which the dynamic linker of `root` looks for a library: those of ld.so.cache, then those of ld.so.conf. */
export function linkerDirectories(root: string, library: string): readonly string[] {
  // Every format of the cache stores paths as NUL-terminated strings.
  const cached = textIn(root, "/etc/ld.so.cache")
    .split("\0")
    .filter((entry) => entry.endsWith(`/${library}`))
    .map((entry) => dirname(entry.slice(entry.indexOf("/"))));
  const configured = configuredDirectories(root, "/etc/ld.so.conf", new Set());
  // The strings are not in order of precedence. ldconfig takes that from ld.so.conf.
  return [...new Set([...configured.filter((each) => cached.includes(each)), ...cached, ...configured])];
}

function configuredDirectories(root: string, file: string, visited: Set<string>): readonly string[] {
  if (visited.has(file) || visited.size >= maxConfigFiles) return [];
  visited.add(file);
  return textIn(root, file)
    .split("\n")
    .flatMap((text) => {
      const line = text.replace(/#.*/, "").trim();
      const [keyword, ...patterns] = line.split(/\s+/);
      if (keyword !== "include") return line.startsWith("/") ? [resolve(line)] : [];
      return patterns
        .flatMap((pattern) => expand(root, resolve(dirname(file), pattern)))
        .flatMap((included) => configuredDirectories(root, included, visited));
    });
}

/** Expands `*` and `?` in the last component. */
function expand(root: string, pattern: string): readonly string[] {
  const directory = dirname(pattern);
  const escaped = basename(pattern).replace(/[^\w*?]/g, "\\$&");
  const matcher = new RegExp(`^${escaped.replaceAll("?", ".").replace(/\*+/g, ".*")}$`);
  try {
    return readdirSync(followLinks(root, join(root, directory)))
      .filter((name) => matcher.test(name))
      .sort()
      .map((name) => join(directory, name));
  } catch {
    return [];
  }
}

/** True for an ELF file of another word size or processor, which the linker skips. Drivers often install 32-bit libraries too. */
export function isForeignElf(file: string): boolean {
  const [target, own] = [elfTarget(file), elfTarget("/proc/self/exe")];
  return target !== null && own !== null && target !== own;
}

/** The header's EI_CLASS and e_machine; null for other files. */
function elfTarget(file: string): string | null {
  const header = Buffer.alloc(20);
  try {
    const descriptor = openSync(file, "r");
    try {
      readSync(descriptor, header);
    } finally {
      closeSync(descriptor);
    }
  } catch {
    return null;
  }
  return header.toString("latin1", 0, 4) === "\x7fELF" ? `${header[4]} ${header.readUInt16LE(18)}` : null;
}
