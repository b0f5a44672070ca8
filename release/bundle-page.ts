import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { notices } from "./notices.ts";
import { bundlePage } from "./page-bundle.ts";

// `node release/bundle-page.ts` prints the page. With a folder, it writes the page and the licences of its parts there.
const [folder] = process.argv.slice(2);
const { files, packages } = await bundlePage();
for (const [name, text] of files) {
  if (folder === undefined) process.stdout.write(text);
  else writeFileSync(join(folder, name), text);
}
if (folder !== undefined) writeFileSync(join(folder, "THIRD-PARTY-LICENSES.txt"), notices(packages));
