import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@ringrift/e2e/cluster";
import { startCommand, waitFor } from "@ringrift/e2e/program";
import type { ApiDocument } from "../../apps/health-server/src/api/openapi-document.ts";
import { type GeneratedPage, pageWithReference } from "../generated-page.ts";
import { repositoryRoot } from "../workspace.ts";

/** Every route of the server and the agent. */
export async function apiPage(): Promise<GeneratedPage> {
  const document = await readDocument();
  const routes = Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      tags: operation.tags,
      item: `- \`${method.toUpperCase()} ${path}\` (${operation["x-role"]}): ${operation.summary}`,
    })),
  );
  return pageWithReference(
    "docs/reference/api.md",
    "the route declarations",
    document.tags.flatMap(({ name, description }) => [
      `## Endpoints: ${name}`,
      description,
      routes
        .filter(({ tags }) => tags.includes(name))
        .map(({ item }) => item)
        .join("\n"),
    ]),
  );
}

/** Routes are declared as the server starts, so this briefly runs one on loopback. */
async function readDocument(): Promise<ApiDocument> {
  const dataDir = mkdtempSync(join(tmpdir(), "ringrift-docs-"));
  const port = await freePort();
  const main = join(repositoryRoot, "apps/health-server/src/main.ts");
  const server = startCommand(process.execPath, [main, "--port", `${port}`, "--data-dir", dataDir], {});
  try {
    const read = async (): Promise<ApiDocument> =>
      (await (await fetch(`http://127.0.0.1:${port}/openapi.json`)).json()) as ApiDocument;
    return await waitFor("the OpenAPI document", read, server.output);
  } finally {
    await server.kill("SIGKILL");
    rmSync(dataDir, { recursive: true, force: true });
  }
}
