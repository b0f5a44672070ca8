// core: pure

/** Terminal control sequences (colors, cursor movement) and operating system commands (links, titles). */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it removes
const escapeSequences = /(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]|\x1b\][^\x07\x1b]*(?:\x07|\x1b\\)/g;

/** The text on one line, without terminal escapes, control characters or invisible formatting. */
export function singleLine(text: string): string {
  return text
    .replace(escapeSequences, "")
    .replace(/[\t-\r\u0085\u2028\u2029]+/g, " ")
    .replace(/[\p{Cc}\p{Cf}]/gu, "");
}
