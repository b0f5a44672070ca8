import { afterAll, vi } from "vitest";

// Vitest runs this before each test file. The files share a process and its modules, so what one of them replaces ends with it.
// Spies end without our help.
afterAll(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
  vi.unstubAllGlobals();
});

// Tests wait for other processes, and a busy machine may take its time. So only what hangs meets a limit, the same for a whole suite.
const { waitFor } = vi;
const waitPatiently: typeof waitFor = (check, options) =>
  waitFor(check, {
    interval: 20,
    ...(typeof options === "object" ? options : {}),
    timeout: Number(process.env.TEST_WAIT_MS),
  });
if (waitFor.name !== waitPatiently.name) vi.waitFor = waitPatiently;

// What an earlier file has loaded can no longer be replaced, so it would depend on the order of the files whether this works.
vi.mock = vi.doMock = (): never => {
  throw new Error("Test files share their modules. Use vi.spyOn on the imported module instead of vi.mock.");
};
