import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { loadStages } from "./load-stages.ts";
import { defaultStages } from "./stage-definition.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-stages-"));
const file = join(folder, "stages.yaml");
afterAll(() => rmSync(folder, { recursive: true }));

function load(text: string): unknown {
  writeFileSync(file, text);
  return loadStages(file);
}

describe("the file of stages", () => {
  it("may be YAML or JSON; without one, the stages are those of the system", () => {
    const stages = [{ name: "training", limitHours: 24 }];
    expect(load("stages:\n  training: 24h\n")).toEqual(stages);
    expect(load('{"stages":{"training":{"limit":24}}}')).toEqual(stages);
    expect(loadStages(null)).toBe(defaultStages);
  });

  it.each([
    ["stages:\n  a: 1h\n  b:\n    limit: 2\n    form: report\n", [":5: stages.b.form: "]],
    ["stages:\n  a: soon\n  b:\n    from: { folder: x }\n", [":2: stages.a: ", ":3: stages.b.limit", ":4: "]],
    ["training: 24h\n", [":1: expected a mapping under `stages`"]],
    ["stages: {a: 1h\n", [":2: "]],
    ["stages:\n  a: 1h\n  a: 2h\n", [":3: Map keys must be unique"]],
  ])("that is wrong is refused with the line and the key of each mistake: %j", (text, places) => {
    for (const place of places)
      expect(() => load(text)).toThrow(
        expect.objectContaining({
          code: "STAGES_INVALID",
          message: expect.stringContaining(`${file}${place}`),
          nextStep: expect.stringContaining("`ringrift manual pipeline`"),
        }),
      );
  });

  it("that cannot be read is refused by its name", () => {
    expect(() => loadStages(join(folder, "none.yaml"))).toThrow(/none\.yaml: .*ENOENT/);
  });
});
