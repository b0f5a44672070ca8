// core: pure
import { singleLine } from "./single-line.ts";

/** `ringrift.py` cuts messages at this length without marking it, possibly inside a credential. */
const truncatedLength = 100;
/** Bounds the work for one text. It is well above what any report keeps. */
const maxLength = 2000;

const secretWord =
  "(?<!(?<![a-z])(?:pad|eos|bos|unk|sep|cls|mask|per)[_-])token|secret(?:s|value|string)?|pass(?:word|wd|phrase)|pwd|credentials?|cookie|signature" +
  "|(?:api|access|account|private|secret|license|signing|encryption)[ _-]?key|[_-](?:key|pass|pat|sig|auth)";
/** A suffix such as `_PROD` keeps a name secret; one such as `_id` describes the secret instead. */
const secretName = `(?:${secretWord})\\d*(?:[_-](?!(?:ids?|type|file|path|name|count|len|length|limit)(?![a-z]))[a-z\\d]{1,20}){0,2}`;
const quote = String.raw`\\?["']`;
/** Up to the closing quote if there is an opening one, and otherwise up to the next space. */
const value = String.raw`(?:b?${quote})?((?<=")(?:[^"\\]|\\.?)+|(?<=')(?:[^'\\]|\\.?)+|(?<!["'])[^\s"']\S*)`;
const tokenPrefix = String.raw`(?<![A-Za-z\d])(?:hf_|api_org_|gh[pousr]_|npm_|[sr]k_(?:live|test)_|AKIA|ASIA)`;
/** The body of these tokens may contain punctuation. */
const longTokenPrefix = String.raw`(?<![A-Za-z\d-])(?:github_pat_|glpat-|sk-|xox[a-z]-|nvapi-|wandb_v1_|pypi-Ag|hvs\.|AIza|ya29\.|eyJ)`;

/** In each pattern, the only group is the secret and ends the match. */
const patterns: readonly RegExp[] = [
  /-----BEGIN [A-Z ]{0,30}PRIVATE KEY[A-Z ]{0,10}-----(.+)/g,
  // User info, with or without a scheme. An unescaped password may contain a slash.
  /:\/\/([^\s/:@]*:(?!\d{1,5}\/)\S*(?=@)|[^\s/]+(?=@))/g,
  /(?<![^\s"'=(])([\w.-]+:[^\s/@"']+)(?=@(?!sha256:)\w)/g,
  // Queries and fragments. HTTP clients also print URLs without their host.
  /:\/\/[^\s?#]*[?#]([^\s"']+)/g,
  /(?:\?|%3F)([\w.%-]+(?:=|%3D)[^\s"']*)/gi,
  /(?:hooks\.slack\.com\/\w+|\/api\/webhooks)\/([^\s"']+)/g,
  new RegExp(`(?:authorization|cookie)(?:${quote})? ?[:=] ?(?:b?${quote})?([^"']+)`, "gi"),
  /\b(?:[Bb]earer|Basic) ((?!token\b|auth)[\w.~+/=-]+)/g,
  new RegExp(String.raw`(?:${secretName})(?:${quote}\]?)? {0,8}(?:=>|[:=]) {0,8}${value}`, "gi"),
  /\bauth=\w*\(([^)]+)/g,
  new RegExp(String.raw`\b(?:key|pass|pw|sig|auth)=(?!\w*\()${value}`, "gi"),
  new RegExp(`["'](?:auth["']:|(?:password|secret|api_key)["'],) ${value}`, "gi"),
  // Command lines, also as Python prints a list of arguments.
  new RegExp(String.raw`(?<=--[\w-]{0,40}|-(?=-))(?:${secretName})(?:${quote},)? ${value}`, "gi"),
  /(?<![\w-])(?:-u|--user)(?:["'],)? ["']?([^\s:"']+:[^\s"']+)/g,
  // Prose, if the next word is quoted or has a digit: "invalid API key 'x'".
  new RegExp(String.raw`(?:${secretWord})(?: is| provided)?:? (?=["']|(?=\S{6})\S*\d)${value}`, "gi"),
  new RegExp(
    String.raw`(${tokenPrefix}(?:[A-Za-z\d]{12}|(?=\w{12})[a-z]*[A-Z\d])\w*|${longTokenPrefix}[\w.-]{12,})`,
    "g",
  ),
];

/** For the end of a truncated text: user info that lost its `@`, and the start of a token. */
const truncatedPatterns: readonly RegExp[] = [
  /:\/\/([^\s/@]+|[^\s/:@[]*:(?!\d{1,5}\/)[^\s@]*)$/g,
  new RegExp(String.raw`((?:${tokenPrefix}|${longTokenPrefix})[\w.-]+…?)$`, "g"),
  /\b((?=[A-Za-z]*\d)(?=\d*[A-Za-z])[A-Za-z\d]{10,}…?)$/g,
];

/**
 * Replaces credentials in free text with asterisks. Do not use it on identifiers: a container ID looks like a token.
 * The result is a single line, and never longer than the input, so it fits wherever the input did.
 */
export function maskSecrets(text: string): string {
  const mayBeTruncated = text.length >= truncatedLength || text.endsWith("…");
  let masked = singleLine(text.slice(0, maxLength));
  for (const pattern of mayBeTruncated ? [...patterns, ...truncatedPatterns] : patterns)
    masked = masked.replace(
      pattern,
      (match, secret: string) => match.slice(0, -secret.length) + stars(secret),
    );
  return masked
    .replace(/[\w+/-]{30,}/g, (word) => (isBase64Key(word) ? stars(word) : word))
    .replace(/[A-Za-z\d]{20,}/g, (word) => (isAlphanumericKey(word) ? stars(word) : word));
}

function stars(secret: string): string {
  return "***".slice(0, secret.length);
}

function isAlphanumericKey(word: string): boolean {
  const digits = word.replace(/\D/g, "").length;
  return (word.length >= 32 && (digits >= 5 || /^[\da-f]+$/i.test(word))) || changeRatio(word) >= 0.28;
}

/** A key has many capitals, unlike a path or a GPU UUID. */
function isBase64Key(word: string): boolean {
  return word.replace(/[^A-Z]/g, "").length >= word.length / 5 && changeRatio(word) >= 0.22;
}

/** Changes between words, capitals and digits per character: about 0.45 in random text, and below 0.2 in names. */
function changeRatio(word: string): number {
  const runs = word.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g)?.length ?? 0;
  return (runs - (word.match(/[A-Za-z\d]+/g)?.length ?? 0)) / word.length;
}
