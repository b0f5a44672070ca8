import { randomInt } from "node:crypto";
import { createServer, type Server } from "node:net";

/** Above 10080, which `fetch` refuses to call, and below the kernel's ephemeral ports. */
const [firstPort, endPort] = [11_000, 32_000];
const rangeSize = 500;

let range: Promise<number> | undefined;
let offset = randomInt(rangeSize);

/** A free loopback port. Ports are handed out in rotation, so a process that starts slowly still finds its own free. */
export async function freePort(): Promise<number> {
  range ??= lockRange();
  const first = await range;
  for (let tried = 0; tried < rangeSize; tried += 1) {
    offset = (offset + 1) % rangeSize;
    const port = first + offset;
    const server = await listen(port);
    if (server === null) continue;
    await new Promise((resolve) => server.close(resolve));
    return port;
  }
  throw new Error(`All ${rangeSize} ports from ${first} are in use.`);
}

/** Listening on a range's first port locks it against other workers and test runs, until this process exits. */
async function lockRange(): Promise<number> {
  for (let first = firstPort; first < endPort; first += rangeSize) {
    const lock = await listen(first);
    if (lock === null) continue;
    lock.unref();
    return first;
  }
  throw new Error(`Other test runs hold all ports from ${firstPort} to ${endPort}.`);
}

function listen(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once("error", () => resolve(null)).listen(port, "127.0.0.1", () => resolve(server));
  });
}
