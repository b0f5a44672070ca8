import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { concluded } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it, onTestFinished } from "vitest";
import { askRuntime, judgeRuntimes } from "./container-runtime.ts";
import { isRunning, judgeServices, parsePopulated } from "./services.ts";

const concludeServices = concluded(judgeServices);
const concludeRuntimes = concluded(judgeRuntimes);

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), "probes-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

describe("systemd units", () => {
  it("that are enabled must have a process", () => {
    expect(concludeServices([]).state).toBe("not_applicable");
    expect(concludeServices([{ name: "docker.service", running: true }]).state).toBe("healthy");
    expect(concludeServices([{ name: "docker.service", running: false }]).state).toBe("degraded");
    expect(concludeServices([{ name: "docker.service", running: null }]).state).toBe("unknown");
    expect(parsePopulated("populated 0\nfrozen 0\n")).toBe(false);
  });
});

describe("the control group of a unit", () => {
  const stateOf = async (unit: string, files: Readonly<Record<string, string>>) => {
    const root = folder();
    for (const [path, text] of Object.entries({ "system.slice/cgroup.procs": "", ...files })) {
      mkdirSync(join(root, "fs/cgroup", path, ".."), { recursive: true });
      writeFileSync(join(root, "fs/cgroup", path), text);
    }
    return isRunning(unit, root, new AbortController().signal);
  };
  const second = { "cgroup.controllers": "cpu memory" };

  it("is found in any slice, as with a kubelet that has resources reserved for it", async () => {
    const live = "populated 1\nfrozen 0\n";
    for (const group of [
      "system.slice/kubelet.service",
      "podruntime.slice/kubelet.service",
      "kube.slice/kube-reserved.slice/kubelet.service",
      "system.slice/system-node.slice/kubelet.service",
      "kubelet",
    ])
      expect(await stateOf("kubelet.service", { ...second, [`${group}/cgroup.events`]: live })).toBe(true);
    const first = {
      "systemd/system.slice/x": "",
      "systemd/runtime.slice/containerd.service/cgroup.procs": "812\n",
    };
    expect(await stateOf("containerd.service", first)).toBe(true);
  });

  it("is missing where the unit has ended, whatever pods and users run", async () => {
    const live = "populated 1\nfrozen 0\n";
    expect(
      await stateOf("docker.service", {
        ...second,
        "user.slice/user-1000.slice/user@1000.service/app.slice/docker.service/cgroup.events": live,
        "runtime.slice/containerd.service/cgroup.events": live,
      }),
    ).toBe(false);
    const ended = { ...second, "runtime.slice/docker.service/cgroup.events": "populated 0\nfrozen 0\n" };
    expect(await stateOf("docker.service", ended)).toBe(false);
  });
});

describe("a container runtime", () => {
  const listen = (path: string, answer: string | null) =>
    new Promise<void>((resolve) => {
      const server = createServer((socket) => {
        socket.on("error", () => {});
        if (answer !== null) socket.end(answer);
      }).listen(path, resolve);
      onTestFinished(() => void server.close());
    });
  const docker = {
    runtime: "docker",
    request: "GET /_ping HTTP/1.0\r\n\r\n",
    isAnswer: (text: string) => text.startsWith("HTTP/1.0 200 "),
  };

  it("is alive when its socket answers", async () => {
    const path = join(folder(), "docker.sock");
    await listen(path, "HTTP/1.0 200 OK\r\n\r\nOK");
    expect((await askRuntime(path, docker)).answer).toBe("alive");
  });

  it("is not alive when it answers with an error, or nobody listens", async () => {
    const path = join(folder(), "docker.sock");
    await listen(path, "HTTP/1.0 500 Internal Server Error\r\n\r\n");
    expect((await askRuntime(path, docker)).answer).toBe("silent");
    const dead = join(folder(), "dead.sock");
    writeFileSync(dead, "");
    expect((await askRuntime(dead, docker)).answer).toBe("refused");
  });

  it("that only accepts is not alive: so does the kernel for a process that hangs", async () => {
    const path = join(folder(), "containerd.sock");
    await listen(path, null);
    const grpc = { runtime: "containerd", request: "PRI", isAnswer: () => true };
    expect((await askRuntime(path, grpc, 50)).answer).toBe("silent");
  });

  it("that may not be asked is unknown", () => {
    expect(concludeRuntimes([{ runtime: "docker", answer: "denied" }]).state).toBe("unknown");
    expect(concludeRuntimes([]).state).toBe("not_applicable");
  });
});
