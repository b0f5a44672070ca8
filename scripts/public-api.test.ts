import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { checkPublicApi } from "./public-api.ts";
import { repositoryRoot } from "./workspace.ts";

it("the public entry points export the documented names, the types in their signatures, and nothing else", () => {
  // Document the name in the package's README, or move it to `internal.ts`.
  expect(checkPublicApi(repositoryRoot)).toEqual([]);
});

const source = `
export interface Options { readonly limit: Limit; /** @internal */ readonly hook: Hook }
export type Limit = typeof defaultLimit;
export type Hook = () => void;
export type Cache = Map<string, string>;
export const defaultLimit = 5;
export class Queue { #cache: Cache; constructor(options: Options) { const cache: Cache = new Map(); } }
export function flush(): void {}
`;

/** The problems of a package that exports these names from `source`. */
function problemsOf(names: string, files: Readonly<Record<string, string>> = {}): readonly string[] {
  const root = mkdtempSync(join(tmpdir(), "ringrift-api-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const exports = { ".": "./index.ts", "./internal": "./queue.ts" };
  for (const [path, text] of Object.entries({
    "packages/queue/package.json": JSON.stringify({ name: "@ringrift/queue", exports }),
    "packages/queue/README.md": "Call `new Queue(options)`. The queue can flush.",
    "packages/queue/queue.ts": source,
    "packages/queue/index.ts": `export { ${names} } from "./queue.ts";`,
    ...files,
  })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return checkPublicApi(root).map(({ name, problem }) => `${name} ${problem}`);
}

it.each([
  ["a documented name and the types that it reaches", "Queue, Options, Limit", []],
  ["a missing parameter type", "Queue", ["Options not exported"]],
  ["a function that appears only as a word in prose", "Queue, Options, flush", ["flush undocumented"]],
  ["a value behind a type", "Queue, Options, defaultLimit", ["defaultLimit undocumented"]],
  ["a type of private members and bodies", "Queue, Options, Cache", ["Cache undocumented"]],
  ["a type of an internal member", "Queue, Options, Hook", ["Hook undocumented"]],
])("%s", (_title, names, problems) => {
  expect(problemsOf(names)).toEqual(problems);
});

it.each([
  ["docs/guide.md", 'import { type Queue, flush as drain } from "@ringrift/queue";'],
  [
    "packages/queue/README.md",
    "## API\n\n| Export | Purpose |\n| --- | --- |\n| `Queue`, `flush()` | See `other` |",
  ],
])("a name that %s shows must be exported", (path, text) => {
  expect(problemsOf("Queue, Options", { [path]: text })).toEqual(["flush not exported"]);
  expect(problemsOf("Queue, Options, flush", { [path]: text })).toEqual([]);
});
