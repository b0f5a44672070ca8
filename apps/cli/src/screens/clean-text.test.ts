import { describe, expect, it } from "vitest";
import { clean, cleanText, readJson } from "./clean-text.ts";

describe("text from other hosts", () => {
  it.each([
    ["a second line", "down\nCLUSTER OK", "down CLUSTER OK"],
    ["a carriage return", "fault\rfine ", "fault fine "],
    ["other line ends", "a\u2028b\u0085c", "a b c"],
    ["colours", "\u001b[32mhealthy\u001b[0m", "healthy"],
    ["a cleared screen", "\u001b[2J\u001b[Hall is well", "all is well"],
    ["a window's title", "\u001b]0;title\u0007gpu-1", "gpu-1"],
    ["a lone escape", "a\u001b", "a\ufffd"],
    ["an 8-bit sequence", "\u009b2Jx", "x"],
    ["text that runs backwards", "gpu\u202ekcab", "gpu\ufffdkcab"],
    ["letters of all languages", "Grüße, 日本 🙂", "Grüße, 日本 🙂"],
  ])("is shown without %s", (_, text, shown) => {
    expect(cleanText(text)).toBe(shown);
    expect(readJson(JSON.stringify({ [text]: text }))).toEqual({ [shown]: shown });
  });

  it("is cleaned wherever it stands in an answer, and nothing else is changed", () => {
    const answer = { id: "a\nb", "k\u001b[31m": [1, null, true, { reason: "x\u0007" }] };
    expect(clean(answer)).toEqual({ id: "a b", k: [1, null, true, { reason: "x\ufffd" }] });
    expect(readJson('{"line":"a\\nb"}')).toEqual({ line: "a b" });
  });
});
