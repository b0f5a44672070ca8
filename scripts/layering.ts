import { globSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { flowViolation } from "./data-flow.ts";
import { importCycles } from "./import-cycles.ts";
import { impurities } from "./impurities.ts";
import { lineAt, type ScannedSource, scanSource } from "./source-scan.ts";
import { publicNames, repositoryRoot, type WorkspacePackage, workspacePackages } from "./workspace.ts";

/** One broken rule: where, and why it is refused. */
export interface Violation {
  readonly file: string;
  readonly line: number;
  readonly why: string;
}

/** The floor plan. A package may depend only on packages of a lower rank. */
export const ranks: Readonly<Record<string, number>> = {
  "@ringrift/files": 0,
  "@ringrift/protocol": 0,
  "@ringrift/presentation": 1,
  "@ringrift/config": 2,
  "@ringrift/consensus": 2,
  "@ringrift/daemon-supervisor": 2,
  "@ringrift/dashboard": 2,
  "@ringrift/diagnosis": 2,
  "@ringrift/http-client": 2,
  "@ringrift/jobs": 2,
  "@ringrift/metrics": 2,
  "@ringrift/probe-kit": 2,
  "@ringrift/rules": 2,
  "@ringrift/scorer": 2,
  "@ringrift/cluster-monitor": 3,
  "@ringrift/decisions": 3,
  "@ringrift/kubernetes-client": 3,
  "@ringrift/mesh-link": 3,
  "@ringrift/pipeline": 3,
  "@ringrift/probes-gpu": 3,
  "@ringrift/probes-host": 3,
  "@ringrift/program": 3,
  "@ringrift/scheduler": 4,
  "@ringrift/node-state": 4,
  "@ringrift/alerts": 5,
  "@ringrift/endpoints": 5,
  "@ringrift/history": 5,
  "@ringrift/job-watch": 5,
  "@ringrift/kernel-log": 5,
  "@ringrift/mesh": 5,
  "@ringrift/notify": 5,
  "@ringrift/recovery": 5,
  "@ringrift/elector-etcd": 6,
  "@ringrift/job-tracker": 6,
  "@ringrift/orchestrator": 6,
  "@ringrift/probes": 6,
  "@ringrift/usage": 6,
  "@ringrift/cluster-state": 7,
  "@ringrift/maintenance": 7,
  "@ringrift/api": 8,
  "@ringrift/overview": 9,
  "@ringrift/cli": 10,
  "@ringrift/health-server": 10,
  "@ringrift/installer": 10,
  "@ringrift/node-agent": 10,
  "@ringrift/local": 11,
  "@ringrift/e2e": 12,
  "@ringrift/bench": 13,
};

/** Packages that may reach less than their rank allows: the CLI asks servers over HTTP, and knocks at the mesh's door. */
export const narrowed: Readonly<Record<string, readonly string[]>> = {
  "@ringrift/cli": [
    "@ringrift/protocol",
    "@ringrift/presentation",
    "@ringrift/config",
    "@ringrift/diagnosis",
    "@ringrift/http-client",
    "@ringrift/maintenance",
    "@ringrift/mesh",
    "@ringrift/probes",
    "@ringrift/program",
    "@ringrift/scheduler",
  ],
};

/** End-to-end files that may import unexported modules: the bundler, the server's wiring and the mesh's test cluster. */
const internalImporters = [
  "/e2e/harness/cluster/hasty-programs.ts",
  "/e2e/harness/cluster/hasty-server.ts",
  "/e2e/system/mesh-lost-node.test.ts",
];

const scope = "@ringrift/";
const testCode = /\.test[.-]|(?:^|\/)test-kit(?:$|[./])/;
const pureMark = "// core: pure";

interface SourceFile {
  readonly path: string;
  readonly test: boolean;
  /** False for tests, simulators, benchmarks and their support code. */
  readonly production: boolean;
  readonly pure: boolean;
  readonly scanned: ScannedSource;
}

/** Checks every package of the workspace at `root`; an empty list means that the floor plan holds. */
export function checkLayering(root: string): readonly Violation[] {
  const workspace = workspacePackages(root);
  const names = new Set(workspace.flatMap(({ manifest }) => publicNames(manifest)));
  return workspace
    .flatMap((item) => checkPackage(item, names, root))
    .map((violation) => ({ ...violation, file: relative(root, violation.file).split(sep).join("/") }));
}

function checkPackage(item: WorkspacePackage, names: ReadonlySet<string>, root: string): Violation[] {
  const manifestPath = join(item.directory, "package.json");
  const name = item.manifest.name;
  if (ranks[name] === undefined) {
    return [
      { file: manifestPath, line: 1, why: `${name} has no rank: add it to the table in scripts/layering.ts` },
    ];
  }
  const files = readSources(item);
  return [
    ...checkManifest(item, manifestPath),
    ...files.flatMap(({ path, scanned }) =>
      scanned.syntaxErrors.map(({ line, message }) => ({
        file: path,
        line,
        why: `syntax error: ${message}`,
      })),
    ),
    ...files.flatMap((file) => checkImports(item, file, names)),
    ...files.filter(({ production }) => production).flatMap((file) => checkFlow(file, root)),
    ...checkCycles(item, files),
    ...checkPurity(files),
  ];
}

function checkManifest(item: WorkspacePackage, manifestPath: string): Violation[] {
  const text = readFileSync(manifestPath, "utf8");
  return Object.keys(allDependencies(item)).flatMap((dependency) => {
    const why = refusal(item.manifest.name, dependency);
    return why === null
      ? []
      : [{ file: manifestPath, line: lineAt(text, text.indexOf(`"${dependency}"`)), why }];
  });
}

/** Why `from` may not use `to`, or null when it may or when `to` is not ours. */
export function refusal(from: string, to: string): string | null {
  if (!to.startsWith(scope)) return null;
  const fromRank = ranks[from];
  const toRank = ranks[to];
  if (toRank === undefined || fromRank === undefined) return `${to} has no rank in scripts/layering.ts`;
  if (toRank >= fromRank)
    return `${from} (rank ${fromRank}) may not depend on ${to} (rank ${toRank}): dependencies must have a lower rank`;
  const allowed = narrowed[from];
  if (allowed !== undefined && !allowed.includes(to))
    return `${from} may depend only on ${allowed.join(", ")}`;
  return null;
}

function checkImports(item: WorkspacePackage, file: SourceFile, names: ReadonlySet<string>): Violation[] {
  const declared = file.production ? runtimeDependencies(item) : allDependencies(item);
  return file.scanned.imports.flatMap(({ specifier, line }) => {
    const why = refuseImport(item, file, specifier, declared, names);
    return why === null ? [] : [{ file: file.path, line, why }];
  });
}

function refuseImport(
  item: WorkspacePackage,
  file: SourceFile,
  specifier: string,
  declared: Readonly<Record<string, string>>,
  names: ReadonlySet<string>,
): string | null {
  if (file.production && testCode.test(specifier))
    return `"${specifier}" is test code: production code may not import it`;
  if (specifier.startsWith(".")) {
    const target = resolve(dirname(file.path), specifier);
    return target.startsWith(item.directory + sep) ||
      internalImporters.some((path) => file.path.endsWith(path))
      ? null
      : `"${specifier}" leaves its package: import the package by name`;
  }
  if (!specifier.startsWith(scope)) return null;
  const name = specifier.split("/").slice(0, 2).join("/");
  if (name !== specifier && !names.has(specifier))
    return `"${specifier}" reaches inside ${name}: only its public names may be imported`;
  if (name === item.manifest.name) return `"${specifier}" is this package itself: import the file`;
  const refused = refusal(item.manifest.name, name);
  if (refused !== null) return refused;
  if (declared[name] === undefined) return `"${specifier}" is not declared in package.json`;
  return null;
}

function checkFlow({ path, scanned }: SourceFile, root: string): Violation[] {
  return scanned.imports.flatMap(({ specifier, line }) => {
    const imported = specifier.startsWith(".")
      ? relative(root, resolve(dirname(path), specifier))
      : `${specifier.replace(scope, "packages/")}/`;
    const why = flowViolation(relative(root, path), imported);
    return why === null ? [] : [{ file: path, line, why }];
  });
}

// The ranks already exclude cycles between packages.
function checkCycles({ directory }: WorkspacePackage, files: readonly SourceFile[]): Violation[] {
  const linesByTarget = ({ path, scanned }: SourceFile): Map<string, number> =>
    new Map(
      scanned.imports
        .filter(({ specifier }) => specifier.startsWith("."))
        .map(({ specifier, line }) => [resolve(dirname(path), specifier), line]),
    );
  const imports = new Map(files.map((file) => [file.path, linesByTarget(file)]));
  return importCycles(new Map([...imports].map(([path, lines]) => [path, [...lines.keys()]]))).map(
    (cycle) => {
      const [file = "", target = ""] = cycle;
      const why = `import cycle: ${cycle.map((path) => relative(directory, path)).join(" -> ")}`;
      return { file, line: imports.get(file)?.get(target) ?? 1, why };
    },
  );
}

// Purity spreads along runtime imports: a core that imports an impure file is not pure.
function checkPurity(files: readonly SourceFile[]): Violation[] {
  const byPath = new Map(files.map((file) => [file.path, file]));
  const reachedFrom = new Map<string, string>();
  const queue = files.filter((file) => file.pure && !file.test).map((file) => ({ file, core: file.path }));
  for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
    const { file, core } = next;
    if (reachedFrom.has(file.path)) continue;
    reachedFrom.set(file.path, file.pure ? file.path : core);
    for (const { specifier, typeOnly } of file.scanned.imports) {
      if (typeOnly || !specifier.startsWith(".")) continue;
      const target = byPath.get(resolve(dirname(file.path), specifier));
      if (target !== undefined) queue.push({ file: target, core: reachedFrom.get(file.path) ?? core });
    }
  }
  return [...reachedFrom].flatMap(([path, core]) => {
    const file = byPath.get(path);
    if (file === undefined) return [];
    const because = core === path ? "a core" : `imported by the core ${relative(dirname(path), core)}`;
    return impurities(file.scanned).map(({ line, what }) => ({
      file: path,
      line,
      why: `${what} (this file is ${because})`,
    }));
  });
}

function readSources({ directory, folder }: WorkspacePackage): SourceFile[] {
  return globSync("**/*.{ts,tsx}", { cwd: directory, exclude: ["node_modules", "dist"] })
    .sort()
    .map((name) => {
      const path = join(directory, name);
      const source = readFileSync(path, "utf8");
      const inCore = name.split(sep).slice(0, -1).includes("core");
      const test = testCode.test(name);
      return {
        path,
        test,
        production: !test && folder !== "bench" && name.startsWith(`src${sep}`),
        pure: inCore || source.split("\n", 1)[0]?.trim() === pureMark,
        scanned: scanSource(path, source),
      };
    });
}

function runtimeDependencies({ manifest }: WorkspacePackage): Record<string, string> {
  const runtime = {
    ...manifest.dependencies,
    ...manifest.peerDependencies,
    ...manifest.optionalDependencies,
  };
  // A private package is never installed by anyone, so its development dependencies are all it has.
  return manifest.private === true ? { ...runtime, ...manifest.devDependencies } : runtime;
}

function allDependencies(item: WorkspacePackage): Record<string, string> {
  return { ...runtimeDependencies(item), ...item.manifest.devDependencies };
}

if (import.meta.main) {
  const violations = checkLayering(repositoryRoot);
  for (const { file, line, why } of violations) console.error(`${file}:${line}: ${why}`);
  const count = workspacePackages(repositoryRoot).length;
  console.log(`layering: ${count} packages, ${violations.length} violations`);
  if (violations.length > 0) process.exitCode = 1;
}
