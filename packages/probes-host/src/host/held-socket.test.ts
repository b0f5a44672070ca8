import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runProbe } from "@ringrift/probe-kit";
import { startCheck } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it, onTestFinished } from "vitest";
import { containerRuntimeCheck } from "./container-runtime.ts";

const listening = "Id=docker.socket\nActiveState=active\nSubState=listening\n\n";

/** A host of systemd with a listener at docker.sock that counts who connects, as systemd would start Docker for each of them. */
async function host({ inContainer = false, listensAt = "docker.sock" } = {}) {
  const root = mkdtempSync(join(tmpdir(), "held-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (path: string, text: string, mode = 0o644): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode });
    return join(root, path);
  };
  write("run/systemd/system/any", "");
  write("run/systemd/units/any", "");
  const state = { connections: 0, now: 1000 };
  const server = createServer((socket) => {
    state.connections += 1;
    socket.end("HTTP/1.0 200 OK\r\n\r\nOK");
  });
  mkdirSync(dirname(join(root, "run", listensAt)), { recursive: true });
  await new Promise<void>((resolve) => server.listen(join(root, "run", listensAt), resolve));
  onTestFinished(() => void server.close());
  const asked = write("asked", "");
  const answer = write("answer", `${listening}Id=docker.service\nActiveState=inactive\nSubState=dead\n`);
  const systemctl = write("systemctl", `#!/bin/sh\necho "$@" >> ${asked}\nexec cat ${answer}\n`, 0o755);
  const roots = {
    hostRoot: inContainer ? root : "/",
    runRoot: join(root, "run"),
    etcRoot: join(root, "etc"),
    sysRoot: join(root, "sys"),
  };
  const probe = startCheck(containerRuntimeCheck, { ...roots, nowSeconds: () => state.now, systemctl });
  return {
    root,
    state,
    write,
    unit: (path: string, name = "docker") =>
      write(`etc/systemd/system/${name}.socket`, `[Socket]\nListenStream=${path}\n`),
    /** systemd keeps such a link while a service runs. */
    start: (name: string) =>
      symlinkSync("0123", join(root, "run/systemd/units", `invocation:${name}.service`)),
    stop: (name: string) => rmSync(join(root, "run/systemd/units", `invocation:${name}.service`)),
    questions: () => readFileSync(asked, "utf8").trim().split("\n"),
    check: async () => {
      const { report, faults } = await runProbe(probe, () => state.now);
      state.now += 30;
      return [report.state, report.reason, faults[0]?.severity];
    },
  };
}

const stopped = ["healthy", "docker is stopped; systemd starts it on demand", "info"];
const answers = ["healthy", "docker is responding", undefined];

describe("a container runtime whose socket systemd holds", () => {
  it("is not started by the check after somebody stopped it", async () => {
    const { root, state, unit, start, stop, questions, check } = await host();
    unit(join(root, "run/docker.sock"));
    start("docker");
    expect([await check(), state.connections]).toEqual([answers, 1]);
    stop("docker");
    expect([await check(), await check(), await check()]).toEqual([stopped, stopped, stopped]);
    expect(state.connections).toBe(1);
    expect(questions()).toEqual(["show --property=Id,ActiveState,SubState docker.socket docker.service"]);
    start("docker");
    expect([await check(), state.connections]).toEqual([answers, 2]);
  });

  it("is down where its service has failed, and unknown where systemctl does not tell", async () => {
    const { root, state, write, unit, check } = await host();
    unit(join(root, "run/docker.sock"));
    write("answer", "");
    expect(await check()).toEqual(["unknown", "Failed to determine whether docker is running", "warning"]);
    write("answer", `${listening}Id=docker.service\nActiveState=failed\nSubState=failed\n`);
    state.now += 120;
    expect(await check()).toEqual([
      "unhealthy",
      "docker is not running: docker.service has failed",
      "critical",
    ]);
    expect(state.connections).toBe(0);
  });

  it("is asked where the unit is there but somebody else made the socket", async () => {
    const { root, write, unit, check } = await host();
    unit(join(root, "run/docker.sock"));
    write("answer", "Id=docker.socket\nActiveState=inactive\nSubState=dead\n");
    expect(await check()).toEqual(answers);
  });

  it("is not started from a container either, nor podman behind docker's name", async () => {
    const { root, state, unit, start, questions, check } = await host({
      inContainer: true,
      listensAt: "podman/podman.sock",
    });
    symlinkSync("/run/podman/podman.sock", join(root, "run/docker.sock"));
    unit("%t/podman/podman.sock", "podman");
    expect([await check(), state.connections]).toEqual([stopped, 0]);
    expect(questions()).toEqual([""]);
    start("podman");
    expect(await check()).toEqual(answers);
  });
});

it("a container runtime is asked as ever where systemd does not run the host, or has no unit for the socket", async () => {
  const { root, unit, check } = await host();
  expect(await check()).toEqual(answers);
  unit(join(root, "run/docker.sock"));
  rmSync(join(root, "run/systemd"), { recursive: true });
  expect(await check()).toEqual(answers);
});
