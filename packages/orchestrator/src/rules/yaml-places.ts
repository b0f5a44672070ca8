import { nearestName } from "@ringrift/protocol";
import type { LineCounter, Node } from "yaml";

/** One `key: value` of a YAML file. */
export interface YamlEntry {
  readonly key: string;
  /** The keys from the top to this one: `rules.hot_gpu.when`. */
  readonly path: string;
  /** Its place in the file. */
  readonly offset: number;
  /** The value as it was written, empty for none; null for a map or a list. */
  readonly text: string | null;
  readonly node: Node | null;
}

/** A YAML file of maps, read entry by entry, so that each mistake says in which line it is. */
export class YamlPlaces {
  readonly mistakes: string[] = [];
  readonly root: YamlEntry;
  readonly #yaml: typeof import("yaml");
  readonly #lines: LineCounter;
  readonly #file: string;

  constructor(yaml: typeof import("yaml"), text: string, file: string) {
    this.#yaml = yaml;
    this.#file = file;
    this.#lines = new yaml.LineCounter();
    const document = yaml.parseDocument(text, { lineCounter: this.#lines, uniqueKeys: true });
    for (const error of document.errors)
      this.mistakes.push(`${this.#at(error.pos[0])}: invalid YAML: ${error.message.split("\n")[0] ?? ""}`);
    const node = document.errors.length > 0 ? null : document.contents;
    this.root = { key: "", path: "", offset: 0, node, text: node === null ? "" : null };
  }

  /**
   * The entries of a map.
   * @param keys Those that it may have; null for any.
   * @param elsewhere What to say of keys that people expect here.
   */
  entries(
    of: YamlEntry,
    keys: readonly string[] | null,
    elsewhere: Readonly<Record<string, string>> = {},
  ): readonly YamlEntry[] {
    const { isMap, isScalar } = this.#yaml;
    if (of.node === null) return [];
    if (!isMap(of.node)) {
      this.mistake(of, "must be a mapping with one `key: value` per line");
      return [];
    }
    return of.node.items.flatMap((pair): YamlEntry[] => {
      const key = isScalar(pair.key) ? String(pair.key.value) : "";
      const offset = isScalar(pair.key) ? (pair.key.range?.[0] ?? 0) : of.offset;
      const node = pair.value as Node | null;
      const entry = {
        key,
        path: of.path === "" ? key : `${of.path}.${key}`,
        offset,
        node,
        text: this.#text(node),
      };
      if (keys === null || keys.includes(key)) return [entry];
      const near = nearestName(key, keys);
      const accepted = `expected one of ${keys.join(", ")}.${near === null ? "" : ` Did you mean ${near}?`}`;
      this.mistake(entry, `is unknown; ${elsewhere[key] ?? accepted}`);
      return [];
    });
  }

  mistake({ path, offset }: YamlEntry, what: string): void {
    this.mistakes.push(`${this.#at(offset)}: ${path === "" ? "The file" : path} ${what}`);
  }

  #text(node: Node | null): string | null {
    if (node === null) return "";
    if (!this.#yaml.isScalar(node)) return null;
    return node.value === null
      ? ""
      : typeof node.value === "string"
        ? node.value
        : (node.source ?? String(node.value));
  }

  #at(offset: number): string {
    const { line, col } = this.#lines.linePos(offset);
    return `${this.#file}:${line}:${col}`;
  }
}
