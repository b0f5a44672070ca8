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
    .description("Read or search the offline manual")
    .argument("[page]", "Page, PAGE#SECTION, fault kind, check name or deployment file")
    .option("-s, --search <words...>", "Search the full text of the manual")
    .addHelpText(
      "after",
      examples(
        "ringrift manual                  list the pages",
        "ringrift manual changelog        show changes and upgrade notes",
        "ringrift manual gpu_lost         show the runbook for a fault",
        "ringrift manual --search maintenance window",
        "ringrift manual rules | less",
        "ringrift manual recovery-role.yaml | kubectl apply -f -",
      ),
    )
    .action((page: string | undefined, { search }: { readonly search?: readonly string[] }) => {
      const manual = new InstalledManual(root);
      if (search !== undefined)
        process.stdout.write(`${typed(manual.search([page ?? [], search].flat().join(" ")))}\n`);
      else process.stdout.write(`${page === undefined ? typed(manual.contents()) : manual.text(page)}\n`);
    });
}
