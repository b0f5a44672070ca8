import { resolve } from "node:path";
import { commandName } from "@ringrift/presentation/internal";
import type { Command } from "commander";
import { examples, typed } from "../command-line.ts";

/** The folder of the package, in whose `dist` the programs lie, or the repository. */
const root = resolve(import.meta.dirname, import.meta.url.endsWith(".ts") ? "../../../.." : "..");

export function addManual(program: Command): void {
  program
    .command("manual")
    .configureHelp({ showGlobalOptions: false })
    .description("Read or search the offline manual")
    .argument("[page...]", "Page, PAGE#SECTION, fault kind, check name or deployment file")
    .option("-s, --search", "Search the manual for the given words instead")
    .addHelpText(
      "after",
      examples(
        "ringrift manual                  # list the pages",
        "ringrift manual changelog        # show changes and upgrade notes",
        "ringrift manual gpu_lost         # show the runbook for a fault",
        "ringrift manual --search maintenance window",
        "ringrift manual rules | less",
        "ringrift manual recovery-role.yaml | kubectl apply -f -",
      ),
    )
    .action(async (words: readonly string[], { search = false }: { readonly search?: boolean }) => {
      // Other commands start without the Markdown parser and the search index.
      const { InstalledManual } = await import("../manual/installed-manual.ts");
      const manual = new InstalledManual(root);
      const text = (): string => {
        if (words.length === 0) return typed(manual.contents());
        return search
          ? manual.search(words.join(" "), commandName(process.env))
          : manual.text(words.join("-"));
      };
      process.stdout.write(`${text()}\n`);
    });
}
