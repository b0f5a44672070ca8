import { resolve } from "node:path";
import type { Command } from "commander";
import { examples, typed } from "../command-line.ts";
import { InstalledManual } from "../manual/installed-manual.ts";

/** The folder of the package, in whose `dist` the programs lie, or the repository. */
const root = resolve(import.meta.dirname, import.meta.url.endsWith(".ts") ? "../../../.." : "..");

export function addManual(program: Command): void {
  program
    .command("manual")
    .configureHelp({ showGlobalOptions: false })
    .description("list the pages of the manual, or print one; needs no server")
    .argument("[page]", "a page, PAGE#SECTION, the kind of a fault, the name of a check, or a file to copy")
    .addHelpText(
      "after",
      examples(
        "ringrift manual                  the pages, and their folder on this host",
        "ringrift manual changelog        what changed, and what to do before an upgrade",
        "ringrift manual gpu_lost         what this fault means, and what to do",
        "ringrift manual rules | less",
        "ringrift manual recovery-role.yaml | kubectl apply -f -",
      ),
    )
    .action((page: string | undefined) => {
      const manual = new InstalledManual(root);
      process.stdout.write(`${page === undefined ? typed(manual.contents()) : manual.text(page)}\n`);
    });
}
