import fs from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { loadFile, loadFileSync, retryLoad } from "./load-file.ts";
import { pathExists } from "./read-file.ts";
import { makeUnreadable, scratchDirectory } from "./unreadable.test.kit.ts";

let path = "";
beforeEach(() => {
  path = join(scratchDirectory(), "state");
  fs.writeFileSync(path, "1");
});
afterEach(() => vi.restoreAllMocks());

function failWith(call: "readFile" | "rename", code: string): Error {
  const error = Object.assign(new Error(code), { code });
  vi.spyOn(fs.promises, call).mockRejectedValue(error);
  vi.spyOn(fs, `${call}Sync`).mockImplementation(() => {
    throw error;
  });
  return error;
}

describe.each(Object.entries({ loadFile, loadFileSync }))("%s", (_, implementation) => {
  const load = async (file = path) => implementation(file, JSON.parse);

  it.each([".other", "/child"])("reports PATH%s as absent", async (suffix) => {
    expect(await load(path + suffix)).toEqual({ state: "absent" });
  });

  it.each(["EIO", "EACCES", "EMFILE", "ESTALE", "ENOMEM"])(
    "leaves the file in place after %s",
    async (code) => {
      const error = failWith("readFile", code);
      expect(await load()).toEqual({ state: "unreadable", error });
      vi.restoreAllMocks();
      expect(await load()).toEqual({ state: "loaded", value: 1 });
    },
  );

  it("quarantines a directory, and then invalid content in its place", async () => {
    fs.rmSync(path);
    fs.mkdirSync(join(path, "child"), { recursive: true });
    expect((await load()).state).toBe("corrupt");
    fs.writeFileSync(path, "{");
    expect(await load()).toEqual({ state: "corrupt", error: expect.any(SyntaxError) });
    expect(fs.readdirSync(dirname(path))).toEqual(["state.bad"]);
    expect(fs.readFileSync(`${path}.bad`, "utf8")).toBe("{");
  });

  it("reports a failed quarantine", async () => {
    fs.writeFileSync(path, "");
    const moveError = failWith("rename", "EROFS");
    expect(await load()).toMatchObject({ state: "corrupt", moveError });
  });
});

it("retries until the file is readable, unless canceled", async () => {
  const restore = makeUnreadable(path);
  const [onResult, canceled, read] = [vi.fn(), vi.fn(), vi.spyOn(fs.promises, "readFile")];
  const cancel = retryLoad(path, JSON.parse, canceled);
  retryLoad(path, JSON.parse, onResult);
  await vi.waitUntil(() => read.mock.calls.length > 4);
  cancel();
  restore();
  await vi.waitFor(() => expect(onResult).toHaveBeenCalledExactlyOnceWith({ state: "loaded", value: 1 }));
  expect(canceled).not.toHaveBeenCalled();
});

it("pathExists throws instead of guessing", () => {
  expect([pathExists(path), pathExists(`${path}.other`)]).toEqual([true, false]);
  makeUnreadable(path);
  expect(() => pathExists(path)).toThrow("ELOOP");
});
