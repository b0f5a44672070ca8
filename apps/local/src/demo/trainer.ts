// Acts as a training loop: takes a step a second and reports it to the agent of its host. It fails
// while the file named by its first argument exists. The others are the agent's URL and its rank.

import { existsSync } from "node:fs";
import { requestService } from "@ringrift/installer/internal";

const [failing = "", agent = "", rank] = process.argv.slice(2);
let step = 0;

setInterval(() => {
  if (existsSync(failing)) {
    console.error("CUDA error: an illegal memory access was encountered");
    process.exit(1);
  }
  step += 1;
  const loss = 2 / Math.sqrt(step + 1);
  if (step % 5 !== 0) return;
  console.log(`step ${step} loss ${loss.toFixed(3)}`);
  requestService(`${agent}/v1/pipeline/training`, 1000, { step, loss, rank: Number(rank) }).catch(
    (error: unknown) => console.error(`agent is not responding: ${String(error)}`),
  );
}, 1000);
