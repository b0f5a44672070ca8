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
