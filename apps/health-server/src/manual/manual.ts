import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { SearchSection } from "@ringrift/presentation/internal";

export interface ManualPage {
  readonly title: string;
  readonly sections: readonly { readonly id: string; readonly text: string }[];
  /** Its links begin at the root of the server. */
  readonly html: string;
}

/** A file that people copy, or a picture. */
export interface ManualFile {
  /** Its path in the package. */
  readonly source: string;
  readonly type: string;
}

/** A section of the index, with its pages in reading order. */
export interface PageGroup {
  readonly title: string;
  readonly pages: readonly { readonly path: string; readonly title: string }[];
}

/** What `release/manual` makes of the Markdown files, by path on the server. */
export interface Manual {
  readonly pages: Readonly<Record<string, ManualPage> & Record<"/manual" | "/runbooks", ManualPage>>;
  readonly searchSections: readonly SearchSection[];
  readonly groups: readonly PageGroup[];
  readonly files: Readonly<Record<string, ManualFile>>;
}

const isSource = import.meta.url.endsWith(".ts");
/** The folder of the package, in whose `dist` the programs lie, or the repository. */
const root = join(import.meta.dirname, isSource ? "../../../.." : "..");
let manual: Promise<Manual> | undefined;

/** It is read for its first reader, so that a server starts without it. After a failure, the next call tries again. */
export function readManual(): Promise<Manual> {
  manual ??= manualText()
    .then((text): Manual => JSON.parse(text))
    .catch((error: unknown) => {
      manual = undefined;
      throw error;
    });
  return manual;
}

/** @returns null where the package lacks it */
export async function readManualFile({ source }: ManualFile): Promise<Buffer<ArrayBuffer> | null> {
  return await readFile(join(root, source)).catch(() => null);
}

/** The file beside the programs. Where the sources run as they are, it is made now. */
async function manualText(): Promise<string> {
  if (!isSource) return await readFile(new URL("manual.json", import.meta.url), "utf8");
  const bundler = join(root, "release/manual/manual-bundle.ts");
  return (await promisify(execFile)(process.execPath, [bundler], { maxBuffer: 50e6 })).stdout;
}
