import { expect, it } from "vitest";
import { loadConfig } from "./load-config.ts";
import { thisMachine } from "./machine.ts";

function load(text: string) {
  const machine = { ...thisMachine(), hostName: "host", readFile: () => text, fileMode: () => 0o600 };
  return loadConfig("node-agent", { flags: { config: "file", "data-dir": "/data" }, env: {}, machine });
}

it("keeps text as written and accepts capitalized booleans", () => {
  expect(
    load("nodeId: 007\nlabels: { rack: 07, row: 1.10 }\njobLabels: [1e3]\nkeepDaemons: True"),
  ).toMatchObject({
    nodeId: "007",
    labels: { rack: "07", row: "1.10" },
    jobLabels: ["1e3"],
    keepDaemons: true,
  });
});

it("converts a duration to the unit of its setting", () => {
  const { thresholds } = load("credentialWarning: 6w\nerrorWindow: 1m30s");
  expect(thresholds).toMatchObject({ CREDENTIAL_WARNING_DAYS: 42, ERROR_WINDOW_SECONDS: 90 });
  expect(() => load("expectedGpus: 8s")).toThrow("expected an integer");
});

it("completes server addresses, with TLS if it is configured", () => {
  expect(load("servers: [a, b=b:9000]").servers).toEqual(["ws://a:8790/mesh", "b=ws://b:9000/mesh"]);
  expect(load("{ servers: a, meshTlsCaFile: f, meshTlsCertFile: f, meshTlsKeyFile: f }").servers).toEqual([
    "wss://a:8790/mesh",
  ]);
});

it("reads a choice in any letter case", () => {
  expect(load("logLevel: DEBUG").logLevel).toBe("debug");
});
