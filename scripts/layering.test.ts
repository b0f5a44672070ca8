import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { checkLayering } from "./layering.ts";
import { scanSource } from "./source-scan.ts";

let root = "";
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "layering-"));
});
afterEach(() => {
  rmSync(root, { recursive: true, force: true });
});

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

function addPackage(
  folder: string,
  name: string,
  dependencies: readonly string[],
  sources: Readonly<Record<string, string>>,
): void {
  const manifest = {
    name,
    dependencies: Object.fromEntries(dependencies.map((item) => [item, "workspace:*"])),
  };
  write(`${folder}/package.json`, JSON.stringify(manifest, null, 2));
  for (const [file, text] of Object.entries(sources)) write(`${folder}/src/${file}`, text);
}

const found = (): string[] => checkLayering(root).map(({ file, line, why }) => `${file}:${line} ${why}`);

describe("the floor plan", () => {
  it("accepts a package that depends on a lower rank", () => {
    addPackage("packages/mesh", "@ringrift/mesh", ["@ringrift/protocol"], {
      "index.ts": 'export { a } from "@ringrift/protocol";\n',
    });
    expect(found()).toEqual([]);
  });

  it("refuses a dependency on a sibling of the same rank, in the manifest and in the source", () => {
    addPackage("packages/config", "@ringrift/config", ["@ringrift/scorer"], {
      "index.ts": 'import { a } from "@ringrift/scorer";\n',
    });
    expect(found()).toEqual([
      expect.stringContaining("packages/config/package.json:4 @ringrift/config (rank 2) may not depend on"),
      expect.stringContaining("packages/config/src/index.ts:1 @ringrift/config (rank 2) may not depend on"),
    ]);
  });

  it("refuses a dependency on an app", () => {
    addPackage("packages/orchestrator", "@ringrift/orchestrator", ["@ringrift/cli"], { "index.ts": "" });
    expect(found()).toEqual([expect.stringContaining("may not depend on @ringrift/cli (rank 10)")]);
  });

  it("refuses an import against the flow of data", () => {
    addPackage("packages/cluster-state", "@ringrift/cluster-state", [], {
      "state/store.ts": 'import "../evaluation/step.ts";\n',
      "evaluation/step.ts": "",
      "notifications/text.ts": 'import "../evaluation/step.ts";\n',
    });
    expect(found()).toEqual([
      expect.stringContaining("store.ts:1 data flows from the cluster state to the evaluation"),
    ]);
  });

  it("keeps the API responses out of the server's features", () => {
    const source = 'import "@ringrift/api";\n';
    addPackage("packages/api", "@ringrift/api", [], { "index.ts": "" });
    addPackage("apps/health-server", "@ringrift/health-server", ["@ringrift/api"], {
      "compose-server.ts": source,
      "server-app.ts": source,
      "usage/export-route.ts": source,
      "usage/usage-routes.ts": source,
      "usage/counter.ts": source,
    });
    expect(found()).toEqual([
      expect.stringContaining("counter.ts:1 only the server's composition and routes"),
    ]);
  });

  it("refuses a package without a rank", () => {
    addPackage("packages/extra", "@ringrift/extra", [], { "index.ts": "" });
    expect(found()).toEqual([expect.stringContaining("@ringrift/extra has no rank")]);
  });

  it("accepts a further entry of a package that its exports declare", () => {
    const exports = { ".": "./dist/index.js", "./frames": "./dist/frames.js" };
    write("packages/protocol/package.json", JSON.stringify({ name: "@ringrift/protocol", exports }));
    write("packages/protocol/src/index.ts", "");
    addPackage("packages/mesh", "@ringrift/mesh", ["@ringrift/protocol"], {
      "index.ts": 'import "@ringrift/protocol/frames";\nimport "@ringrift/protocol/events";\n',
    });
    expect(found()).toEqual([
      expect.stringContaining('index.ts:2 "@ringrift/protocol/events" reaches inside'),
    ]);
  });

  it("keeps the CLI to the packages it may use", () => {
    addPackage("apps/cli", "@ringrift/cli", ["@ringrift/metrics", "@ringrift/program"], { "main.ts": "" });
    expect(found()).toEqual([expect.stringContaining("@ringrift/cli may depend only on")]);
  });

  it.each([
    ["an undeclared import", 'import { a } from "@ringrift/protocol";', "is not declared"],
    [
      "a deep import",
      'import { a } from "@ringrift/protocol/dist/a.js";',
      "reaches inside @ringrift/protocol",
    ],
    ["a dynamic import", 'const a = await import("@ringrift/protocol");', "is not declared"],
    ["a re-export over several lines", 'export {\n  a,\n} from "@ringrift/protocol";', "is not declared"],
    ["a type import", 'import type { a } from "@ringrift/protocol";', "is not declared"],
    [
      "a relative import of another package",
      'import { a } from "../../scorer/src/a.ts";',
      "leaves its package",
    ],
    [
      "an import of the package by its own name",
      'import { a } from "@ringrift/mesh";',
      "is this package itself",
    ],
  ])("refuses %s", (_, source, why) => {
    addPackage("packages/mesh", "@ringrift/mesh", [], { "index.ts": source });
    expect(found()).toEqual([expect.stringContaining(why)]);
  });
});

describe("source files", () => {
  it.each([
    ["apps/dashboard", "src/page/view.tsx", "<p>it's {await import(`@ringrift/protocol`)}</p>;"],
    ["packages/mesh", "sim/world.ts", 'type A = import("@ringrift/protocol").A;'],
    ["packages/mesh", "test/cluster.ts", 'export * from "@ringrift/protocol";'],
    ["e2e", "platform/a.test.ts", 'import "@ringrift/protocol";'],
    ["bench", "src/a.ts", 'require("@ringrift/protocol");'],
  ])("include %s/%s", (folder, file, source) => {
    addPackage(folder, `@ringrift/${basename(folder)}`, [], {});
    for (const prefix of ["", "dist/", "node_modules/a/"])
      write(`${folder}/${prefix}${file}`, `// ${"→".repeat(50)}\n${source}\n`);
    expect(found()).toEqual([`${folder}/${file}:2 "@ringrift/protocol" is not declared in package.json`]);
  });

  it("fail the check if they cannot be parsed", () => {
    addPackage("packages/mesh", "@ringrift/mesh", [], { "a.ts": "\nconst = ;" });
    expect(found()).toEqual([expect.stringContaining("a.ts:2 syntax error")]);
  });

  it.each(["@ringrift/protocol/test-kit", "../src/host.test.kit.ts"])(
    "may import %s only outside production code",
    (specifier) => {
      const exports = { "./test-kit": "./src/test-kit.ts" };
      write("packages/protocol/package.json", JSON.stringify({ name: "@ringrift/protocol", exports }));
      addPackage("packages/mesh", "@ringrift/mesh", ["@ringrift/protocol"], {});
      for (const file of ["src/a.ts", "src/a.test.ts", "src/test-kit.ts", "sim/a.ts"])
        write(`packages/mesh/${file}`, `import "${specifier}";`);
      expect(found()).toEqual([expect.stringContaining(`src/a.ts:1 "${specifier}" is test code`)]);
    },
  );
});

describe("import cycles", () => {
  it.each([
    'import "../b.ts";',
    'import type { B } from "../b.ts";',
    'export { b } from "../b.ts";',
    'const load = () => import("../b.ts");',
    'type B = import("../b.ts").B;',
  ])("are reported once, with every file, when closed by %s", (source) => {
    addPackage("packages/mesh", "@ringrift/mesh", [], {
      "a.ts": 'import "./b.ts";',
      "b.ts": '\nimport "./c.tsx";',
      "c.tsx": 'import "./link/d.ts";',
      "link/d.ts": source,
    });
    expect(found()).toEqual([
      "packages/mesh/src/b.ts:2 import cycle: src/b.ts -> src/c.tsx -> src/link/d.ts -> src/b.ts",
    ]);
  });

  it("do not include two paths to the same file", () => {
    addPackage("packages/mesh", "@ringrift/mesh", [], {
      "a.ts": 'import "./b.ts";\nimport "./c.ts";',
      "b.ts": 'import "./c.ts";',
      "c.ts": "",
    });
    expect(found()).toEqual([]);
  });
});

describe("cores", () => {
  it.each([
    ["node:fs", 'import { readFileSync } from "node:fs";'],
    ["Date.now", "export const now = Date.now();"],
    ["new Date", "export const now = new Date();"],
    ["Math.random", "export const dice = Math.random();"],
    ["Date.now", 'export const now = globalThis.Date["now"]();'],
    ["Math.random", "const { random } = Math;"],
    ["process", "const { env } = process;"],
    ["performance", "performance?.now();"],
    ["crypto.randomUUID", "crypto.randomUUID();"],
    ["fetch", "await fetch(url);"],
    ["console", "console.log(1);"],
    ["setInterval", "export const timers = { setInterval };"],
    ["setTimeout", "setTimeout(run, 1);"],
    ["process", "export const home = process.env.HOME;"],
    ["Date.now", "export const text = `now: $" + "{Date.now()}`;"],
  ])("may not use %s: %s", (name, source) => {
    addPackage("packages/mesh", "@ringrift/mesh", [], { "core/election.ts": source });
    expect(found()).toEqual([
      expect.stringMatching(new RegExp(`core/election.ts:1 "?${name}.*this file is a core`)),
    ]);
  });

  it("are also the files that begin with the mark", () => {
    addPackage("packages/scorer", "@ringrift/scorer", [], {
      "score.ts": "// core: pure\nsetInterval(run, 1);\n",
    });
    expect(found()).toEqual([expect.stringContaining("score.ts:2 setInterval is not pure")]);
  });

  it("carry their purity to the files they import, and not to those they take only types from", () => {
    addPackage("packages/mesh", "@ringrift/mesh", [], {
      "core/election.ts": 'import { a } from "../a.ts";\nimport type { B } from "../b.ts";\n',
      "a.ts": "export const a = Date.now();\n",
      "b.ts": "export type B = string;\nexport const b = Date.now();\n",
    });
    expect(found()).toEqual([expect.stringContaining("a.ts:1 Date.now is not pure")]);
  });

  it("may make a date from a given instant, and their tests may do as they like", () => {
    addPackage("packages/mesh", "@ringrift/mesh", [], {
      "core/election.ts": "export const at = (now: number) => new Date(now);\n",
      "core/election.test.ts": "Math.random();\n",
    });
    expect(found()).toEqual([]);
  });

  it("may use properties and types that are named like impure globals", () => {
    addPackage("packages/mesh", "@ringrift/mesh", [], {
      "core/election.ts": `interface Clock { setTimeout: typeof setTimeout }
        clock.setTimeout({ setInterval: job.process.pid });`,
    });
    expect(found()).toEqual([]);
  });

  it("may name impure things in comments and strings", () => {
    addPackage("packages/mesh", "@ringrift/mesh", [], {
      "core/election.ts":
        '// Date.now()\n/* process.env */ export const text = "Math.random()" + `setTimeout`;\n',
    });
    expect(found()).toEqual([]);
  });
});

describe("scanSource", () => {
  it("is not misled by quotes in regular expressions, templates and comments", () => {
    const source = [
      'const quote = /["\'`/]/; // it\'s a "trap"',
      "const half = a / b; const text = `$" + '{c ? `"$' + '{d}"` : {}} import "x"`;',
      'import { e } from "node:os";',
    ].join("\n");
    expect(scanSource("a.ts", source).imports).toEqual([{ specifier: "node:os", line: 3, typeOnly: false }]);
  });
});
