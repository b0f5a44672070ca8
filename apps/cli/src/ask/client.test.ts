import { expect, it } from "vitest";
import { ringrift, SmallServer } from "../cli.test.kit.ts";

it.each([
  [401, "TOKEN_MISSING", "specify --token-file"],
  [403, "TOKEN_WRONG", "The API token is invalid for this server"],
])("says at HTTP %i with %s what to do about the token", async (status, code, advice) => {
  const server = new SmallServer((_request, response) => {
    response.statusCode = status;
    response.end(JSON.stringify({ code, detail: "for programs" }));
  });
  await server.start();
  const { stderr } = await ringrift([server.url], "retire", "gpu-1");
  server.kill();
  expect(stderr).toContain(advice);
});

/** A server of this version whose responses lack all other fields, and which lacks the usage report. */
async function failureAt(version: string, ...args: readonly string[]): Promise<string> {
  const server = new SmallServer(({ url = "" }, response) => {
    if (url.startsWith("/v1/usage")) response.writeHead(404).end('{"code":"NOT_FOUND","detail":"No route."}');
    else response.end(JSON.stringify({ node: { version } }));
  });
  const url = await server.start();
  const { code, stderr } = await ringrift([url], ...args);
  server.kill();
  expect(code).toBe(1);
  return stderr.replace(url, "URL");
}

it.each(["status", "usage"])("tells the user of `%s` to upgrade a server before 0.4.0", async (command) => {
  expect(await failureAt("0.3.0", command)).toBe(
    "URL runs RingRift 0.3.0, which this CLI does not support.\nUpgrade it to 0.4.0 first. Until then, use the CLI of its version.\n",
  );
  expect(await failureAt("0.4.0", command)).not.toContain("Upgrade");
});
