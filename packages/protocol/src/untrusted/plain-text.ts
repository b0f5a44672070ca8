// core: pure

const maxLength = 120;

/** A name that somebody else chose, short and without control characters and marks that turn the direction of text. */
export function plainText(text: string): string {
  const plain = text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, "");
  return plain.length <= maxLength ? plain : `${plain.slice(0, maxLength - 1)}…`;
}
