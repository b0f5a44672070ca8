import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";

const top = mkdtempSync(join(tmpdir(), "ringrift-ways-"));
const agent = join(top, "runs");
mkdirSync(agent);
afterAll(() => rmSync(top, { recursive: true, force: true }));

const pythonEnv = {
  PATH: process.env.PATH,
  PYTHONPATH: join(import.meta.dirname, "../../../../clients/python"),
  PYTHONDONTWRITEBYTECODE: "1",
};
const works = (python: string, code: string): boolean => spawnSync(python, ["-c", code]).status === 0;
const hasPython = works("python3", "import sys; sys.exit(sys.version_info < (3, 8))");

/**
 * Reads in all ways: in plain loops, then watched, with an agent on the node and without.
 *
 * @returns How many processes showed their steps
 */
function compare(): number {
  const agent = mkdtempSync(join(top, "ways-"));
  const read = (how: "plain" | "watched", folder: string): unknown => {
    const run = spawnSync("python3", [join(pythonEnv.PYTHONPATH, "tests/ways_to_read.py"), how, "standard"], {
      encoding: "utf8",
      env: { ...pythonEnv, RINGRIFT_RUNS: folder },
    });
    expect(run.stderr).toBe("");
    return JSON.parse(run.stdout);
  };
  const plain = read("plain", agent);
  expect(JSON.stringify(plain)).not.toContain("Traceback");
  expect(read("watched", agent)).toEqual(plain);
  expect(read("watched", join(top, "missing"))).toEqual(plain);
  return readdirSync(agent).length;
}

describe.skipIf(!hasPython)("ringrift.watch is as if it were absent", () => {
  it("in every way to read data", () => {
    expect(compare()).toBeGreaterThan(0);
  });

  it("for a signal's handler that raises an error, wherever it interrupts the module", () => {
    for (const folder of [agent, join(top, "missing")]) {
      const run = spawnSync("python3", [join(pythonEnv.PYTHONPATH, "tests/signal_anywhere.py")], {
        encoding: "utf8",
        env: { ...pythonEnv, RINGRIFT_RUNS: folder },
      });
      expect(run.stderr).toBe("");
      const { places, lost } = JSON.parse(run.stdout);
      expect(lost).toEqual([]);
      expect(places).toBeGreaterThan(folder === agent ? 200 : 10);
    }
  });

  it("for a loss and a loader whose own code fails, or is interrupted, when the module asks it", () => {
    const code = `import ringrift, signal
class Loss(float):
  def __float__(self): raise TimeoutError
class Late(float):
  def __float__(self): signal.raise_signal(signal.SIGALRM)
def forgets(number, frame): del number, frame; 1 / 0
class Meta(type):
  def __dir__(cls): raise TimeoutError
class Loader(list, metaclass=Meta): pass
for i in ringrift.watch(Loader([1])): ringrift.loss(Loss()); print(i)
for handler in lambda *_: 1 / 0, forgets:
  signal.signal(signal.SIGALRM, handler)
  try: ringrift.loss(Late())
  except ZeroDivisionError: print("the handler's")`;
    const run = spawnSync("python3", ["-c", code], {
      encoding: "utf8",
      env: { ...pythonEnv, RINGRIFT_RUNS: agent },
    });
    expect(run.stdout + run.stderr).toBe("1\nthe handler's\nthe handler's\n");
  });

  it.each([
    ["an error", "for i in watch(range(3)): {}[i]"],
    ["an exit code", "for i in watch(range(3)): sys.exit(3)"],
    ["an exit with a text", "for i in watch(range(3)): sys.exit('no data')"],
    ["a wrong exit", "for i in watch(range(3)): sys.exit(1, 2)"],
    ["Ctrl+C", "for i in watch(range(3)): os.kill(os.getpid(), signal.SIGINT); time.sleep(9)"],
    [
      "loops that nobody ends",
      "it = watch(iter([1, 2])); next(it); sys.kept = [ringrift, sys.modules['__main__']]",
    ],
    ["a loop in a cycle", "class L(list): pass\nit = L([1]); it.append(iter(watch(it))); next(it[1])"],
    ["an excepthook", "sys.excepthook = lambda *error: print(error[:2])\nfor i in watch([1]): {}[i]"],
    ["a later excepthook", "for i in watch([1]): sys.excepthook = lambda *error: print(error[:2]); {}[i]"],
    ["sys.exit as a value", "for i in watch([1]): print(pickle.loads(pickle.dumps(sys.exit)).__name__)"],
  ])("for a script that ends with %s", (_, code) => {
    const start = "import os, pickle, ringrift, signal, sys, time; watch = ";
    const script = `${start}ringrift.watch if 'watched' in sys.argv else lambda loader: loader\n${code}`;
    const end = (how: string): unknown => {
      const { status, signal, stdout, stderr } = spawnSync("python3", ["-c", script, how], {
        encoding: "utf8",
        env: { ...pythonEnv, RINGRIFT_RUNS: agent },
      });
      return {
        status,
        signal,
        stdout,
        stderr: stderr.replace(/^ {2}File ".*ringrift\.py".*\n( {4}.*\n)*/gm, ""),
      };
    };
    expect(end("watched")).toEqual(end("plain"));
  });

  it("for a Python that lacks what the module uses", () => {
    const code = `import os, sys
del os.register_at_fork
sys.modules["mmap"] = None
import ringrift
print(list(ringrift.watch([1, 2])))`;
    const run = spawnSync("python3", ["-c", code], {
      encoding: "utf8",
      env: { ...pythonEnv, RINGRIFT_RUNS: agent },
    });
    expect(run.stdout + run.stderr).toBe("[1, 2]\n");
  });
});
