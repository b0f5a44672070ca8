import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { commandName, withCommandName } from "./command-text.ts";

describe("commands in texts", () => {
  const inFolder = (folder: string): string =>
    commandName({ npm_package_name: "ringrift", npm_package_json: `${folder}/package.json` });
  const inCheckout = inFolder("/home/ada/health");

  it("are unchanged if ringrift is installed", () => {
    const text = "List all nodes with: ringrift nodes. Start ringrift-node-agent.";
    for (const npm_package_name of [undefined, "trainers"])
      expect(withCommandName(text, commandName({ npm_package_name }))).toBe(text);
  });

  it.each([
    ["run `ringrift accept gpu-7`.", "run `/home/ada/health/bin/ringrift accept gpu-7`."],
    [
      "Usage: ringrift [options]\nSee `ringrift --help`.",
      "Usage: /home/ada/health/bin/ringrift [options]\nSee `/home/ada/health/bin/ringrift --help`.",
    ],
    ["sudo -u ringrift ringrift doctor", "sudo -u ringrift /home/ada/health/bin/ringrift doctor"],
    ["Start `ringrift-node-agent` on each node", "Start `/home/ada/health/bin/ringrift agent` on each node"],
    [
      "ringrift, 12:03, asked coord-1; RingRift Health; user ringrift.",
      "ringrift, 12:03, asked coord-1; RingRift Health; user ringrift.",
    ],
  ])("use the checkout's path: %s", (text, typed) => {
    expect(withCommandName(text, inCheckout)).toBe(typed);
    expect(withCommandName(typed, inCheckout)).toBe(typed);
  });

  it.each([
    "helm upgrade ringrift deploy/kubernetes --namespace ringrift --wait",
    "`kubectl get pods -A -l app.kubernetes.io/name=ringrift --field-selector spec.nodeName=gpu-1`",
    "ssh gpu-7 sudo ringrift bundle",
    "kubectl exec -n ringrift AGENT_POD -- ringrift bundle -o -",
    "Make the user a Slurm administrator: sacctmgr add user ringrift account=root",
  ])("are not confused with the arguments of other commands: %s", (text) => {
    expect(withCommandName(text, inCheckout)).toBe(text);
  });

  it("are quoted for any directory name", () => {
    for (const folder of ["/home/ada/health", "/data/my clones/it's $HOME", "/srv/größe"]) {
      const said = execFileSync("sh", ["-c", `printf %s ${inFolder(folder)}`], { encoding: "utf8" });
      expect(said).toBe(`${folder}/bin/ringrift`);
    }
  });
});
