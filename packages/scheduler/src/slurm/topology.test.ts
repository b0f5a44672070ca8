import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parseTopology, readTopology } from "./topology.ts";

const parse = (...lines: string[]): object => Object.fromEntries(parseTopology(lines.join("\n")));

function read(script: string): ReturnType<typeof readTopology> {
  const PATH = mkdtempSync(join(tmpdir(), "ringrift-topology-"));
  onTestFinished(() => rmSync(PATH, { recursive: true }));
  writeFileSync(join(PATH, "scontrol"), `#!/bin/sh\n${script}`, { mode: 0o755 });
  return readTopology({ env: { PATH, SLURM_TOPO_LEN: "30" } });
}

it("reads base blocks, and ignores aggregated, empty and unknown records", () => {
  expect(
    parse(
      "BlockName=r1 BlockIndex=0 Nodes=g[09-10] BlockSize=1",
      "BlockName=r2 BlockIndex=1 Nodes=(null) BlockSize=1",
      "BlockName=r3 BlockIndex=2 BlockSize=1",
      "AggregatedBlock=r[1-2] BlockIndex=3 Nodes=g[09-11] BlockSize=2",
      "RingName=ring0 Nodes=g12",
    ),
  ).toEqual({ g09: { rack: "r1" }, g10: { rack: "r1" } });
});

it.each([1, 2, 3, 4, 5])(
  "gives each node all its leaves, whatever the order of the records (seed %i)",
  (seed) => {
    let state = seed;
    const random = (): number => {
      state = (state * 48_271) % 2_147_483_647;
      return state % 20;
    };
    const leaves = [..."abcdef"].map((name) => ({ name, first: random(), size: random(), order: random() }));
    const lines = leaves
      .toSorted((a, b) => a.order - b.order)
      .map(
        ({ name, first, size }) => `SwitchName=${name} Level=0 LinkSpeed=1 Nodes=g[${first}-${first + size}]`,
      );
    const found = parseTopology(
      ["SwitchName=top Level=1 LinkSpeed=1 Nodes=g[0-40] Switches=a", ...lines].join("\n"),
    );
    for (let node = 0; node <= 40; node += 1) {
      const own = leaves.filter(({ first, size }) => node >= first && node <= first + size);
      expect(found.get(`g${node}`)?.switch ?? "").toBe(own.map(({ name }) => name).join(":"));
    }
  },
);

it("distinguishes an outage from a missing plugin, although both exit with 0", async () => {
  expect(await read("echo 'scontrol: error: No topology information available' >&2")).toEqual(new Map());
  await expect(read("echo 'slurm_load_topo error: Unable to contact slurm controller' >&2")).rejects.toThrow(
    "not responding",
  );
});

it("does not let the environment truncate the output", async () => {
  expect(await read('[ -n "$SLURM_TOPO_LEN" ] || echo BlockName=r1 Nodes=g1')).toHaveLength(1);
});
