// core: pure

/** Backticks delimit commands in advice and notifications, and the others are invisible or break the line. */
const unprintable = /[`\p{Cc}\p{Cf}\u2028\u2029]/u;

/**
 * Quotes a value as one argument of a suggested command, for POSIX shells and fish. The result is a single line
 * without backticks, so it can be embedded in any text. A shell drops the value's trailing newlines.
 *
 * @example
 * `ringrift job ${shellWord("a$(b)")}`; // ringrift job 'a$(b)'
 */
export function shellWord(value: string): string {
  if (/^(?!=)[\w@%+=:,./-]+$/.test(value)) return value;
  if (unprintable.test(value)) return `"$(printf '${value.replace(/[^\w ./]/gu, octalEscapes)}')"`;
  // fish also interprets backslashes between single quotes.
  return `'${value.replace(/['\\]/g, "'\\$&'")}'`;
}

function octalEscapes(character: string): string {
  const bytes = new TextEncoder().encode(character);
  return Array.from(bytes, (byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");
}
