// core: pure
const minLength = 16;
const minDistinctCharacters = 6;

/** What is wrong with the contents of a token file, as a clause without a subject. Null for a strong token. */
export function tokenFlaw(text: string): { readonly problem: string; readonly isUsable: boolean } | null {
  const token = text.trim();
  const flaw = (problem: string, isUsable: boolean) => ({
    problem: `${problem}; generate a token with: openssl rand -hex 32`,
    isUsable,
  });
  if (token === "") return flaw("is empty", false);
  if (/[\r\n]/.test(token)) return flaw("contains more than one line", false);
  if (/[^\t -~\u00a0-\u00ff]/.test(token))
    return flaw("contains characters that cannot be sent in an HTTP header", false);
  if (token.length < minLength) return flaw(`contains a weak token (under ${minLength} characters)`, true);
  const isRepeated = (token + token).indexOf(token, 1) < minLength;
  return isRepeated || new Set(token).size < minDistinctCharacters
    ? flaw("contains a weak token (repeated characters)", true)
    : null;
}
