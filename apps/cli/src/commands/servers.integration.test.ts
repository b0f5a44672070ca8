import { text } from "node:stream/consumers";
import { describeElection } from "@ringrift/presentation/internal";
import type { ServerRow } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { ringrift, SmallServer } from "../cli.test.kit.ts";

function row(host: number, fields: Partial<ServerRow> = {}): ServerRow {
  const voter = `10.0.0.${host}:8790`;
  const state = host === 1 ? "leader" : "voting";
  const known = { name: `coord-${host}`, url: `ws://${voter}/mesh`, version: "0.4.0" };
  return { voter, ...known, isSelf: host === 1, isListed: true, state, problem: null, ...fields };
}

/** @param after The list after a change, or the status that refuses it. */
async function server(before: readonly ServerRow[], after: readonly ServerRow[] | 503 = []) {
  const posts: string[] = [];
  const small = new SmallServer(async (request, response) => {
    const isPost = request.method === "POST";
    if (isPost) posts.push(`${request.url} ${await text(request)}`);
    const servers = isPost ? after : before;
    if (typeof servers === "number")
      return response.writeHead(servers).end(JSON.stringify({ code: "NO", detail: "Not now." }));
    const leaderId = servers.find(({ state }) => state === "leader")?.name ?? null;
    const voting = servers.filter(({ state }) => state === "leader" || state === "voting").length;
    const quorum = { held: leaderId !== null, have: voting, need: 2, voters: [] };
    const election = {
      ...describeElection({ leaderId, elector: "mesh", quorum }),
      detail: "Election.",
      problem: null,
    };
    return response.end(
      JSON.stringify({ schema: "ringrift.servers/1", leaderId, voting, election, servers }),
    );
  });
  onTestFinished(() => small.kill());
  return { url: await small.start(), posts };
}

const three = [row(1), row(2), row(3)];
const survivor = [row(1, { state: "voting" }), row(2, { state: "unreachable" })];

it("lists the servers, and what to do about each", async () => {
  const problem = { summary: "coord-5 uses a different elector", action: "Set RINGRIFT_ELECTOR=mesh there." };
  const { url } = await server([
    row(1),
    row(2),
    row(3, { state: "unreachable", version: null }),
    row(4, { state: "waiting", isListed: false, url: null }),
    row(5, { state: "differs", isListed: false, url: null, problem }),
  ]);
  expect((await ringrift([url], "servers")).stdout).toMatchInlineSnapshot(`
    "NAME     ADDRESS                  STATE           VERSION
    coord-1  ws://10.0.0.1:8790/mesh  ● leader        0.4.0
    coord-2  ws://10.0.0.2:8790/mesh  ● voting        0.4.0
    coord-3  ws://10.0.0.3:8790/mesh  ■ unreachable   unknown
    coord-4                           ○ not a member  0.4.0
    coord-5                           ■ mismatch      0.4.0

    Election.

    The cluster has 3 servers and can tolerate no further failures.

    coord-3 is unreachable. Start it, or replace it: ringrift servers replace coord-3 ADDRESS

    coord-4 is running but is not a member. Stop it, or add it: ringrift servers add ADDRESS

    coord-5 uses a different elector. Set RINGRIFT_ELECTOR=mesh there.
    "
  `);
});

it("advises no change of the list where no leader could make it", async () => {
  const waiting = [
    row(1, { isSelf: false, state: "unreachable" }),
    row(4, { isSelf: true, isListed: false, state: "waiting" }),
  ];
  for (const [rows, advice] of [
    [survivor, "Start the other servers"],
    [waiting, "Try another server"],
  ] as const) {
    const { stdout } = await ringrift([(await server(rows)).url], "servers");
    expect(stdout).toContain(advice);
    expect(stdout).not.toMatch(/servers (replace|add)/);
  }
});

it("passes over a server that waits, unless there is no other", async () => {
  const waiting = await server([row(4, { isSelf: true, isListed: false, state: "waiting" })]);
  expect((await ringrift([waiting.url, (await server(three)).url], "servers")).stdout).toContain(
    "has 3 servers",
  );
  expect((await ringrift([waiting.url], "servers")).stdout).toContain("coord-4");
});

it("adds a server by its host, and warns of two", async () => {
  const { url, posts } = await server([row(1)], [row(1), row(2)]);
  expect((await ringrift([url], "servers", "add", "10.0.0.2")).stdout).toMatch(
    /^coord-2 was added.*requires both/s,
  );
  expect((await ringrift([url], "servers", "add", "ftp://x")).code).toBe(64);
  expect(posts).toEqual(['/v1/servers {"add":"ws://10.0.0.2:8790/mesh"}']);
});

it("says where a server was in the list before", async () => {
  const { url } = await server(three, three);
  expect((await ringrift([url], "servers", "add", "10.0.0.2")).stdout).toMatch(
    /^coord-2 is already a member/,
  );
});

it("replaces a server by its address, and says that it can be stopped", async () => {
  const { url, posts } = await server(three, [row(1), row(2), row(4)]);
  expect((await ringrift([url], "servers", "replace", "10.0.0.3", "10.0.0.4")).stdout).toMatch(
    /^coord-4 was added. coord-3 was removed. You can stop it now.*can tolerate 1 failure/s,
  );
  expect(posts).toEqual(['/v1/servers {"add":"ws://10.0.0.4:8790/mesh","remove":"10.0.0.3:8790"}']);
});

it("says that the old server is gone, and not to stop it, where the new one has its address", async () => {
  const before = [row(1), row(2), row(3, { state: "differs" })];
  const { url } = await server(before, [row(1), row(2), row(3, { voter: "new", name: "new" })]);
  expect((await ringrift([url], "servers", "replace", "coord-3", "10.0.0.3")).stdout).toMatch(
    /^new was added\. coord-3 was removed\.\n/,
  );
});

it("does not blame the others on the screen of a server that differs", async () => {
  const problem = { summary: "coord-1 has another key", action: "Copy the key file." };
  const { url } = await server([row(1, { state: "differs", problem }), row(2, { state: "differs" })]);
  expect((await ringrift([url], "servers")).stdout).toMatch(
    /^coord-1 .*■ mismatch .*\ncoord-2 .*○ mismatch with this server /m,
  );
});

it("sends a change to one server only", async () => {
  const [first, second] = [await server(three, 503), await server(three, 503)];
  expect((await ringrift([first.url, second.url], "servers", "remove", "coord-3")).code).toBe(1);
  expect([...first.posts, ...second.posts]).toHaveLength(1);
});

it("resets only with --yes where there is no terminal, and names the server and the danger", async () => {
  const { url, posts } = await server(survivor, [row(1)]);
  const { code, stderr } = await ringrift([url], "servers", "reset");
  expect([code, posts]).toEqual([64, []]);
  expect(stderr).toMatch(/makes coord-1 .*to remove: coord-2.*two leaders.*--yes/s);
  expect((await ringrift([url], "servers", "reset", "--yes")).stdout).toContain(
    "coord-1 is now the only server in the cluster",
  );
  expect(posts).toEqual(["/v1/servers/reset {}"]);
});

it("resets no server that it would have to guess, and none beside a leader", async () => {
  const all = [await server(survivor), await server(survivor), await server(three)];
  const urls = all.map(({ url }) => url);
  expect((await ringrift(urls, "servers", "reset", "--yes")).stderr).toContain("--server URL");
  expect((await ringrift(urls.slice(2), "servers", "reset", "--yes")).stderr).toContain("No reset is needed");
  expect(all.flatMap(({ posts }) => posts)).toEqual([]);
});
