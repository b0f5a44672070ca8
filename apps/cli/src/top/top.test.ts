import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { main, ringrift, SmallServer } from "../cli.test.kit.ts";
import { node, statusOf } from "../status.test.kit.ts";

const intoSecondScreen = "\u001b[?1049h";
const backToFirstScreen = "\u001b[?1049l";

let server: SmallServer;
beforeEach(async () => {
  server = new SmallServer((request, response) => {
    if (request.url === "/status") response.end(JSON.stringify(statusOf({ nodes: [node("gpu-1")] })));
    else response.writeHead(404).end();
  });
  await server.start();
});
afterEach(() => server.kill());

/** The program on a pseudo terminal, which python3 brings. The shell tells its process id, and how it left the terminal. */
function startOnTerminal(): {
  output(): string;
  type(keys: string): void;
  until(text: string): Promise<void>;
  readonly ended: Promise<unknown>;
} {
  const shell = `sh -c 'echo "pid $$"; exec "$0" "$@"' "$@"; echo "exit $?"; stty -a`;
  const python = "import pty, sys; pty.spawn(sys.argv[1:])";
  const args = ["-c", python, "sh", "-c", shell, "sh", process.execPath, main, "top", "--server", server.url];
  const child = spawn("python3", args, { env: { PATH: process.env.PATH, TERM: "xterm", NO_COLOR: "1" } });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
  });
  return {
    output: () => output,
    type: (keys) => child.stdin.write(keys),
    until: async (text) => {
      while (!output.includes(text)) await sleep(10);
    },
    ended: once(child, "close"),
  };
}

describe("ringrift top on a terminal", () => {
  it("shows the nodes, and gives the terminal back as it was", async () => {
    const terminal = startOnTerminal();
    await terminal.until("gpu-1");
    expect(terminal.output()).toContain(intoSecondScreen);
    terminal.type("q");
    await terminal.ended;
    const after = terminal.output().split(backToFirstScreen).at(-1);
    expect(after).toMatch(/^\s*exit 0\s/);
    expect(after).toMatch(/ icanon .* echo /s);
  });

  it("does so too when a signal ends it", async () => {
    const terminal = startOnTerminal();
    await terminal.until("gpu-1");
    process.kill(Number(/pid (\d+)/.exec(terminal.output())?.[1]), "SIGTERM");
    await terminal.ended;
    expect(terminal.output().split(backToFirstScreen).at(-1)).toMatch(/^\s*exit 0\s.* icanon /s);
  });
});

it("ringrift top names the commands to use where there is no terminal", async () => {
  const { code, stderr } = await ringrift([server.url], "top");
  expect(code).toBe(64);
  expect(stderr).toBe(
    "ringrift top requires a terminal. Use `ringrift status`, or `ringrift nodes --json` in scripts.\n",
  );
});
