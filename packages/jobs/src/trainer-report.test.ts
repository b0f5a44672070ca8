import { describe, expect, it } from "vitest";
import { lossIn, placeIn, readReportText, trainerReportSchema } from "./trainer-report.ts";

const read = (text: string) => trainerReportSchema.parse(readReportText(text));

describe("a trainer's report", () => {
  it.each([
    ["0.41", 0.41],
    ["NaN", "NaN"],
    ["-nan", "NaN"],
    ["inf", "Infinity"],
    ['"nan"', "NaN"],
    ["Infinity", "Infinity"],
    ["-Infinity", "-Infinity"],
    ['"-inf"', "-Infinity"],
    ["null", null],
  ])("has the loss %s", (written, loss) => {
    expect(lossIn(read(`{"step": 3, "loss": ${written}}`))).toBe(loss);
  });

  it("keeps its texts as they are, and may hold fields that nobody here knows", () => {
    const text = '{"note": "NaN \\"Infinity\\" [", "lr": NaN, "step": 3}';
    expect(read(text)).toEqual({ note: 'NaN "Infinity" [', lr: "NaN", step: 3 });
    expect(() => readReportText('{"step": 3')).toThrow(SyntaxError);
  });

  it("names job, rank and number of ranks, also among its details and as environments have them", () => {
    expect(placeIn({ job: 4711, rank: "3", world: 8 })).toEqual({ job: "4711", rank: 3, world: 8 });
    expect(placeIn({ details: { job: "sft", rank: 0 } })).toEqual({ job: "sft", rank: 0, world: null });
    expect(placeIn({ rank: -1, world: 0, job: "" })).toEqual({ job: null, rank: null, world: null });
  });

  it.each([
    ["step", { step: -1 }],
    ["loss", { loss: "low" }],
    ["success", { success: "yes" }],
    ["newestDataAt", { newestDataAt: "2026-01-01" }],
    ["details", { details: Object.fromEntries(Array.from({ length: 51 }, (_, index) => [`k${index}`, 1])) }],
    ["", {}],
    ["", null],
  ])("is invalid at the path %j", (field, value) => {
    expect(trainerReportSchema.safeParse(value).error?.issues[0]?.path.join(".")).toBe(field);
  });
});
