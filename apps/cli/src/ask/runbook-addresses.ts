import type { Fault } from "@ringrift/protocol";
import { type ClientOptions, hasPage } from "./client.ts";

/** A node can have twenty faults, and a person begins with the worst. */
const maxRunbooks = 3;

/** The runbooks of the worst faults, as far as the program that was asked has them: an agent has none. */
export async function runbookAddresses(
  faults: readonly Pick<Fault, "kind" | "severity">[],
  options: ClientOptions,
): Promise<readonly string[]> {
  const worstFirst = ["critical", "warning"].flatMap((one) =>
    faults.filter(({ severity }) => severity === one),
  );
  const kinds = [...new Set(worstFirst.map(({ kind }) => kind))].slice(0, maxRunbooks);
  const { origin, pathname } = new URL(options.server);
  const paths = kinds.map((kind) => `/runbooks/${encodeURIComponent(kind)}`);
  const areThere = await Promise.all(paths.map((path) => hasPage(path, options)));
  return paths.filter((_, at) => areThere[at]).map((path) => origin + pathname.replace(/\/$/, "") + path);
}
