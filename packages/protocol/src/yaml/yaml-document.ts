import { createRequire } from "node:module";
import type { Document } from "yaml";
import { errorText } from "../health/errors.ts";

interface Position {
  readonly line: number;
  readonly col: number;
}

export interface YamlDocument {
  /** Mappings, lists, nulls and strings. Null if there are errors. */
  readonly data: unknown;
  /** Messages never quote the line, which may contain a secret. */
  readonly errors: readonly (Position & { readonly message: string })[];
  /** Position of a key or list item, or of its closest existing ancestor. */
  positionOf(path: readonly PropertyKey[]): Position;
}

type Problem = readonly [offset: number, message: string];

const maxErrors = 20;
/** The parser needs about 1 KB per token, so a dense file below the size limit could still exhaust the heap. */
const maxTokens = 150_000;
/** Bounds the search for keys, which is linear. */
const maxKeys = 5000;
/** Resolving an alias is linear too. */
const maxAliases = 2000;

/** Parses YAML without guessing types: `07`, `1.10` and `True` stay strings until a reader that knows the field converts them. */
export function parseYaml(text: string): YamlDocument {
  const lines = new (yaml().LineCounter)();
  const isTooLong = hasTooManyTokens(text);
  const document = yaml().parseDocument(isTooLong ? "" : text, {
    schema: "failsafe",
    customTags: ["null"],
    stringKeys: true,
    uniqueKeys: false,
    prettyErrors: false,
    lineCounter: lines,
  });
  let problems: readonly Problem[] = [];
  let data: unknown = null;
  try {
    problems = isTooLong ? [[0, "File has too many entries"]] : problemsOf(document, text);
    if (problems.length === 0) data = document.toJS({ maxAliasCount: 100 });
  } catch (error) {
    problems = [[0, errorText(error)]];
  }
  return {
    data,
    errors: problems.slice(0, maxErrors).map(([offset, message]) => ({ ...lines.linePos(offset), message })),
    positionOf: (path) => lines.linePos(offsetOf(document.contents, path)),
  };
}

export function isYamlMapping(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function hasTooManyTokens(text: string): boolean {
  let count = 0;
  for (const _ of new (yaml().Lexer)().lex(text)) if (++count > maxTokens) return true;
  return false;
}

function problemsOf(document: Document, text: string): readonly Problem[] {
  // Text copied from a web page. YAML would treat the character as part of a key.
  const space = misplacedSpace(document, text);
  if (space !== undefined)
    return [[space, "Found a no-break space (U+00A0); replace it with a regular space"]];
  if (document.errors.length > 0)
    return document.errors.map(({ pos, code, message }) => [
      pos[0],
      code === "MULTIPLE_DOCS" ? "Expected one document, found multiple documents" : message,
    ]);
  const { visit, isNode } = yaml();
  const problems: Problem[] = [];
  let aliases = 0;
  visit(document, {
    // The parser's own duplicate check takes quadratic time.
    Map: (_, map) => {
      if (map.items.length > maxKeys) problems.push([startOf(map), `Mapping has more than ${maxKeys} keys`]);
      for (const [, second] of Map.groupBy(map.items, ({ key }) => String(key)).values())
        if (second !== undefined) problems.push([startOf(second.key), "Map keys must be unique"]);
    },
    Alias: (_, alias, ancestors) => {
      if (aliases++ === maxAliases)
        problems.push([startOf(alias), `File has more than ${maxAliases} aliases`]);
      if (ancestors.some((node) => isNode(node) && node.anchor === alias.source))
        problems.push([startOf(alias), "Alias refers to itself"]);
    },
  });
  return problems;
}

/** The offset of a no-break space in an indentation or after a key. In quoted and block text, it is content. */
function misplacedSpace(document: Document, text: string): number | undefined {
  if (!text.includes("\u00a0")) return undefined;
  const isContent = new Uint8Array(text.length);
  yaml().visit(document, {
    Scalar: (_, { type, range }) => {
      if (type !== "PLAIN" && range) isContent.fill(1, range[0], range[1]);
    },
  });
  return [...text.matchAll(/^[ -]*(?:\w[\w.-]*:)?\u00a0/gm)]
    .map((match) => match.index + match[0].length - 1)
    .find((offset) => isContent[offset] === 0);
}

function offsetOf(node: unknown, [key, ...rest]: readonly PropertyKey[], fallback = 0): number {
  const { isMap, isSeq } = yaml();
  const item = isSeq(node) && typeof key === "number" ? node.items[key] : undefined;
  if (item !== undefined) return offsetOf(item, rest, startOf(item));
  const pair = isMap(node) ? node.items.find((each) => String(each.key) === key) : undefined;
  return pair === undefined ? fallback : offsetOf(pair.value, rest, startOf(pair.key));
}

function startOf(node: unknown): number {
  const library = yaml();
  return library.isNode(node) ? (node.range?.[0] ?? 0) : 0;
}

/** Loaded on demand: many processes run without any YAML file. */
export function yaml(): typeof import("yaml") {
  return createRequire(import.meta.url)("yaml");
}
