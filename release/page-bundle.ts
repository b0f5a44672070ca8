import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { rolldown } from "rolldown";
import { minify } from "terser";
import { packagesOf } from "./notices.ts";
import type { Bundle } from "./program-bundle.ts";

const source = join(import.meta.dirname, "../apps/dashboard/src/page");

/** Joins the page's modules, its styles and its frame into one file that loads nothing else. */
export async function bundlePage(): Promise<Bundle> {
  const main = join(source, "main.tsx");
  const bundle = await rolldown({
    input: main,
    platform: "browser",
    treeshake: { moduleSideEffects: (id) => id === main || id.includes("signals") },
    // Calls of `h` are shorter than those that tsconfig.json asks for.
    tsconfig: false,
    transform: {
      target: "es2022",
      jsx: { runtime: "classic", pragma: "h", pragmaFrag: "Fragment" },
      inject: { h: ["preact", "h"], Fragment: ["preact", "Fragment"] },
    },
  });
  const { output } = await bundle.generate({ format: "esm", minify: true, codeSplitting: false });
  await bundle.close();
  const [{ code, moduleIds, imports }] = output;
  if (imports.length > 0)
    throw new Error(`Unsupported imports in the dashboard bundle: ${imports.join(", ")}.`);
  const packages = packagesOf(moduleIds);
  if ([...packages].some((home) => home.endsWith("zod")))
    throw new Error(
      "The dashboard imports a value from a schema module, which would double the bundle size.",
    );
  // It takes the short names from the most frequent letters, which saves 1 kB after gzip.
  const { code: script = code } = await minify(code, { module: true, compress: false });
  const page = readFileSync(join(source, "frame.html"), "utf8")
    .replace("<style></style>", () => `<style>${styles()}</style>`)
    // What would end the element early, within a text of the script.
    .replace(
      "<script></script>",
      () => `<script>${script.trim().replaceAll("</script", "<\\/script")}</script>`,
    );
  return { files: new Map([["page.html", page]]), packages };
}

function styles(): string {
  const folder = join(source, "styles");
  return readdirSync(folder)
    .sort()
    .map((name) => readFileSync(join(folder, name), "utf8"))
    .join("\n")
    .replace(/\/\*.*?\*\//gs, "")
    .replace(/\s+/g, " ")
    .replace(/ ?([{};,>]) ?|(:) /g, "$1$2")
    .replaceAll(";}", "}");
}
