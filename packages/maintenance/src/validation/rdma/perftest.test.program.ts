// Simulates ib_write_bw over real TCP connections. Usage: node perftest.test.program.ts HOST_ROOT [ib_write_bw arguments]
// HOST_ROOT/perftest.json has each device's share of the full bandwidth: { "mlx5_1": { "in": 0.3 } }. At 0, the test hangs.
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";

type Behavior = Partial<Record<"in" | "out" | "loopback", number>> & { readonly error?: string };

const [root = "", ...args] = process.argv.slice(2);
const option = (name: string): string => args[args.lastIndexOf(name) + 1] ?? "";
const file = join(root, "perftest.json");
const devices: Record<string, Behavior> = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
const own = devices[option("-d")] ?? {};
const port = Number(option("-p"));
const address = args.at(-2) === "-p" ? undefined : args.at(-1);

function exit(code: number, text: string): never {
  (code === 0 || args.includes("--version") ? process.stdout : process.stderr).write(`${text}\n`);
  process.exit(code);
}

if (args.includes("--version")) exit(1, "Version: 6.06");
appendFileSync(join(root, "perftest.log"), `${process.pid} ${args.join(" ")}\n`);
if (own.error !== undefined) exit(1, own.error);
if (address === undefined) {
  const server = createServer((socket) => {
    server.close();
    socket.on("error", () => {}).resume();
    socket.write(JSON.stringify({ root, share: own.in ?? 1 }));
  });
  server.on("error", () => exit(1, `Couldn't listen to port ${port}`)).listen(port, "127.0.0.1");
} else
  connect(port, address)
    .on("error", () => exit(1, `Couldn't connect to ${address}:${port}`))
    .on("data", (data) => {
      const partner: { root: string; share: number } = JSON.parse(String(data));
      const share = partner.root === root ? (own.loopback ?? 1) : Math.min(own.out ?? 1, partner.share);
      const heading = " #bytes     #iterations    BW peak[Gb/sec]    BW average[Gb/sec]   MsgRate[Mpps]";
      if (share > 0)
        exit(
          0,
          `${heading}\n 65536      1487000          0.00               ${(390 * share).toFixed(2)} \t\t   0.743`,
        );
    });
