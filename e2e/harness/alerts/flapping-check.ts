import { type Shown, VirtualReceivers, VirtualServer, VirtualTime } from "../cluster/virtual-servers.ts";

const runSeconds = 10;

/** What people are told of a check that fails three times and passes three times, again and again, in virtual time. */
export async function tellOfFlapping(runs: number): Promise<readonly Shown[]> {
  const time = new VirtualTime();
  const receivers = new VirtualReceivers(
    time,
    () => 0.5,
    () => true,
  );
  const server = new VirtualServer("a", time, receivers, ["gpu-1"]);
  server.follow("a");
  for (let run = 0; run < runs; run += 1)
    for (let second = 0; second < runSeconds; second += 1)
      time.at(run * runSeconds + second, () => server.hear(run % 6 < 3 ? ["gpu-1"] : []));
  await time.run();
  return receivers.chat;
}
