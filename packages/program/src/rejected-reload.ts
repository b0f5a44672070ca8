// core: pure
import { createFault, type Fault } from "@ringrift/protocol";
import { clip } from "@ringrift/protocol/internal";

export interface RejectedReload {
  readonly name: string;
  readonly paths: readonly string[];
  /** The loader's error, which can quote secrets from the file. */
  readonly message: string;
  readonly blocksStart: boolean;
}

const redacted = "[redacted]";
const maxMistakeLength = 300;
/** A short word in ordinary or camel case, an acronym, or a small number. */
const plainWord = /^(?:[A-Z]?[a-z]{1,15}(?:[A-Z][a-z]{1,12}){0,2}|[A-Z]{1,8}|\d{0,5})$/;
const punctuation = /[-_.,:;?'`()[\]]/;

export function rejectedReloadFault({ name, paths, message, blocksStart }: RejectedReload): Fault {
  const named = paths.filter((path) => message.includes(path));
  const files = (named.length > 0 ? named : paths).join(", ");
  // A quoted value can span lines, so only a line that starts with the file's path is another mistake.
  const [first = "", ...more] = message.split(`\n${named[0] ?? "\0"}`);
  const mistake = clip(withoutSecrets(first, paths), maxMistakeLength).replace(/[^.?…]$/, "$&.");
  const evidence = [
    mistake,
    ...(more.length > 0 ? [`The log lists ${more.length} more.`] : []),
    `The previous ${name} stay in effect.`,
    blocksStart
      ? "The process cannot start again until this is fixed."
      : "A restart would apply the file as it is.",
  ];
  return createFault("reload_rejected", `file:${name}`, `Failed to reload the ${name} from ${files}`, {
    evidence: evidence.join(" "),
  });
}

/** Keeps only the paths, and plain words outside of quotes. No key, token or URL looks like those. */
function withoutSecrets(text: string, paths: readonly string[]): string {
  const isPlain = (token: string): boolean =>
    paths
      .toSorted((a, b) => b.length - a.length)
      .reduce((rest, path) => rest.replace(path, ""), token)
      .split(punctuation)
      .every((word) => plainWord.test(word));
  return (
    text
      .replace(/".*"|".*$/s, redacted)
      // YAML reads an unquoted value that starts with an asterisk as an alias.
      .replace(/(alias.*: )\S+$/, `$1${redacted}`)
      .split(/\s+/)
      .map((token) => (isPlain(token) ? token : redacted))
      .join(" ")
  );
}
