// core: pure

const mask = "[REDACTED]";
const secretName = "(?:token|secret|passw(?:or)?d|passphrase|credentials?|(?:api|mesh|[_-])key)";
/** Stops at double quotes and backslashes, so that JSON stays valid, and at the NUL between environment variables. */
const word = String.raw`[^\s"'\\<\0]`;
const restOfLine = String.raw`[^\n"\\\0]`;

/**
 * Group 1 is kept, and the rest of the match is masked. `maskSecrets` is unsuitable here: it masks anything that looks
 * random, which includes serial numbers and the base64 GPU dump in NVIDIA's report.
 */
const patterns: readonly RegExp[] = [
  /(-----BEGIN [A-Z ]{0,30}PRIVATE KEY-----)(?:[A-Za-z\d+/=\s]|\\n){1,8000}/g,
  // Named tokens, node tokens, join tokens, mesh keys, and API tokens or sessions. Container IDs follow `/` or `-`.
  /()\brr[tn]_[\w.-]{16,}/g,
  /()(?<![\w-])[\w-]{27}\.[\w-]{22}(?![\w-])/g,
  /(\w:)[A-Za-z\d+/]{43}=/g,
  /()(?<![\w/+-])[\da-f]{64}(?![\w/+])/g,
  // The URL of a receiver is its credential. Only the scheme and host are kept.
  new RegExp(String.raw`(\w://)(?:[\w.%+@-]{0,200}:(?!\d+/)${word}{0,300}|[\w.%+-]{1,300})(?=@)`, "g"),
  new RegExp(String.raw`(\w://[\w.:@[\]-]{1,300}[/?#])${word}+`, "g"),
  // sudo logs command lines, and a PagerDuty key has no recognizable form.
  new RegExp(String.raw`(\bnotify add ${restOfLine}{0,200}?pagerduty \\?"?)${restOfLine}+`, "g"),
  new RegExp(String.raw`(\bBearer |authorization: Basic )${word}{8,}`, "gi"),
  new RegExp(String.raw`(${secretName}(?:=|\\?": ?)\\?"(?![,}\]]))${restOfLine}+`, "gi"),
  new RegExp(String.raw`(${secretName}='?|--[a-z-]{0,30}${secretName}[ \0]\\?["']?(?![,}\]]))${word}+`, "gi"),
  new RegExp(String.raw`([\w-]${secretName}: )${word}{8,}`, "gi"),
];

export type Redact = (content: Buffer) => Buffer;

/** Masks the given values and anything in the form of a credential. All other bytes are preserved. */
export function createRedactor(secrets: readonly string[]): Redact {
  const values = [...new Set(secrets.flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1)]))]
    .map((secret) => Buffer.from(secret).toString("latin1"))
    .sort((a, b) => b.length - a.length);
  return (content) => {
    let text = content.toString("latin1");
    for (const value of values) text = text.replaceAll(value, mask);
    for (const pattern of patterns) text = text.replace(pattern, `$1${mask}`);
    return Buffer.from(text, "latin1");
  };
}
