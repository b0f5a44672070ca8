import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { z } from "zod";
import { fileSchema } from "./definition-schema.ts";

interface Described {
  readonly properties?: Readonly<Record<string, Described>>;
  readonly items?: Described;
  readonly anyOf?: readonly Described[];
  readonly default?: unknown;
}

/** Every key of one daemon as docs/reference/daemons.md writes it (`liveness.passes`), with its default where the schema has one. */
function keysOf(schema: Described, path: string): { key: string; default: unknown }[] {
  const inner = schema.properties === undefined && schema.items?.properties ? schema.items : schema;
  const keys = Object.entries(inner.properties ?? {}).flatMap(([name, value]) =>
    keysOf(value, path === "" ? name : `${path}.${name}`),
  );
  return keys.length > 0 ? keys : [{ key: path, default: schema.default }];
}

const described = z.toJSONSchema(fileSchema, { io: "input", unrepresentable: "any" }) as Described;
const keys = keysOf(described.properties?.daemons?.items ?? {}, "");

/** The keys of one table with their defaults. A row may have several keys, and each health check has its own column. */
function defaultsOf(table: string): (readonly [string, string])[] {
  const [head = [], , ...lines] = table.split("\n").map((line) =>
    line
      .replaceAll("`", "")
      .split("|")
      .slice(1, -2)
      .map((cell) => cell.trim()),
  );
  return lines.flatMap(([names = "", ...cells]) =>
    head[1] === "Default"
      ? names.split(", ").map((name, place) => [name, cells[0]?.split(", ")[place] ?? ""] as const)
      : cells.flatMap((cell, place) =>
          cell === "–" ? [] : [[`${head[place + 1]}.${names}`, cell] as const],
        ),
  );
}

const rows = new Map(
  readFileSync(new URL("../../../../docs/reference/daemons.md", import.meta.url), "utf8")
    .split("\n\n")
    .filter((block) => block.startsWith("| Key |"))
    .flatMap(defaultsOf),
);

it("finds the keys of the file at all", () => {
  expect(keys.map(({ key }) => key)).toEqual(
    expect.arrayContaining(["name", "liveness.passes", "logs.files"]),
  );
});

it("has a line in docs/reference/daemons.md for every key, and none for a key that does not exist", () => {
  expect([...rows.keys()].toSorted()).toEqual(keys.map(({ key }) => key).toSorted());
});

it("has the same defaults in docs/reference/daemons.md as in the schema", () => {
  const plain = keys.filter((one) => ["number", "string", "boolean"].includes(typeof one.default));
  expect(plain.length).toBeGreaterThan(20);
  for (const { key, default: value } of plain) expect([key, rows.get(key)]).toEqual([key, String(value)]);
});
