import { HttpClient } from "@ringrift/http-client";
import { RingRiftError } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import type { ClientOptions } from "./client.ts";
import { firstAnswer } from "./first-answer.ts";

const http = new HttpClient();
const servers = ["a", "b", "c"].map((server): ClientOptions => ({ server, timeoutMs: 1, http }));
const error = (code: string) => new RingRiftError(`${code}.`, { code });

/** Asks a, b and c, of which each answers, fails or is silent as `behaviour` says. */
function ask(behaviour: Readonly<Record<string, string | Error | null>>) {
  const asked: string[] = [];
  const answer = firstAnswer(servers, async ({ server }) => {
    asked.push(server);
    const outcome = behaviour[server];
    if (outcome instanceof Error) throw outcome;
    return outcome ?? (await new Promise<string>(() => {}));
  });
  return { asked, answer };
}

describe("asking several servers", () => {
  it("takes the first one's answer, and troubles no other", async () => {
    const { asked, answer } = ask({ a: "well", b: "well" });
    expect(await answer).toEqual({ value: "well", server: "a", failed: [] });
    expect(asked).toEqual(["a"]);
  });

  it("goes on to the next when one fails or is silent, and says which did not answer", async () => {
    const { answer } = ask({ a: error("SERVER_UNREACHABLE"), b: null, c: "well" });
    expect(await answer).toEqual({ value: "well", server: "c", failed: ["a", "b"] });
  });

  it("takes a refusal for an answer, since the others would say the same", async () => {
    const { asked, answer } = ask({ a: error("NOT_FOUND"), b: "well" });
    await expect(answer).rejects.toMatchObject({ code: "NOT_FOUND" });
    expect(asked).toEqual(["a"]);
  });

  it("names what each failed with when none answers", async () => {
    const { answer } = ask({ a: error("ONE"), b: error("TWO"), c: error("THREE") });
    await expect(answer).rejects.toThrow("None of the 3 servers responded: ONE. TWO. THREE.");
  });
});
