import { expect, it, vi } from "vitest";
import { givenSettings, valuesIn, withSettings } from "./settings-text.ts";

const written = "# Ours.\nexpectedGpus: 8 # eight\nservers:   [ 'ws://a:1/mesh' ]\nclusterId: old\n";

it("changes, adds and removes values, and preserves comments", () => {
  const text = withSettings(written, {
    nodeId: "007",
    clusterId: "",
    servers: ["ws://b:1/mesh", "ws://c:1/mesh"],
  });
  expect(text).toMatch(/^# Ours\.\nexpectedGpus: 8 # eight\n/);
  expect(valuesIn(text)).toEqual({
    expectedGpus: "8",
    servers: "ws://b:1/mesh,ws://c:1/mesh",
    nodeId: "007",
  });
});

it("leaves a file unchanged if it has these values or is not a YAML mapping", () => {
  expect(withSettings(written, { expectedGpus: "8", servers: ["ws://a:1/mesh"], nodeId: "" })).toBe(written);
  for (const text of ["a: [", "- a\n"]) expect(withSettings(text, { nodeId: "a" })).toBe(text);
});

it.each([null, "", "# Nothing yet.\n", "---\n", "\uFEFFexpectedGpus: 8\r\n"])(
  "adds to the file %j",
  (text) => {
    expect(valuesIn(withSettings(text, { nodeId: "a" }))).toMatchObject({ nodeId: "a" });
  },
);

it("joins repeated labels, and takes the last of other values with a warning", () => {
  const warn = vi.spyOn(console, "error").mockImplementationOnce(() => {});
  expect(givenSettings(["labels=rack=r1", "labels=row=2", "expectedGpus=4", "expectedGpus=8"])).toEqual({
    labels: "rack=r1,row=2",
    expectedGpus: "8",
  });
  expect(() => givenSettings(["expectedGpus"])).toThrow("expected key=value");
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("--set expectedGpus"));
  warn.mockRestore();
  expect(() => givenSettings(["dataDir=/data"])).toThrow("dataDir");
});
