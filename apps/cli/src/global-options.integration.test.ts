import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { ringrift, SmallServer } from "./cli.test.kit.ts";
import { createProgram } from "./run-command.ts";

const requests = { configured: 0, named: 0 };
const serverOf = (name: keyof typeof requests): SmallServer =>
  new SmallServer((_, response) => {
    requests[name] += 1;
    response.writeHead(404).end();
  });
const [configured, named] = [serverOf("configured"), serverOf("named")];
beforeAll(async () => void (await Promise.all([configured.start(), named.start()])));
afterAll(() => void [configured.kill(), named.kill()]);

it("doctor checks the server that --server names, and not the configured one", async () => {
  const { host } = new URL(named.url);
  const { stdout } = await ringrift([configured.url], "doctor", "--server", host, "--json");
  expect(stdout).toContain(`ws://${host}/mesh`);
  expect([requests.configured, requests.named > 0]).toEqual([0, true]);
});

const parse = (line: string): Promise<unknown> =>
  createProgram([]).parseAsync(line.split(" "), { from: "user" });

it.each([
  "scan --server gpu-7",
  "validate --local --server gpu-7",
  "--server gpu-7 config check",
  "down --dry-run --config other.yaml",
  "start --config other.yaml",
  "demo --server gpu-7",
])("rejects %s, which would use another target", async (line) => {
  await expect(parse(line)).rejects.toMatchObject({
    exitCode: 64,
    message: expect.stringContaining("does not support"),
  });
});

it("warns about an option that has no effect", async () => {
  const [errors, output] = [process.stderr, process.stdout].map((stream) =>
    vi.spyOn(stream, "write").mockReturnValue(true),
  );
  await parse("version --json --server gpu-7");
  expect(errors?.mock.calls).toEqual([["warning: --server has no effect on ringrift version\n"]]);
  expect(output).toHaveBeenCalledOnce();
  vi.restoreAllMocks();
});
