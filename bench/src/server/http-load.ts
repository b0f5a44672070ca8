import { Agent, get } from "node:http";

// Asks for one address again and again over so many connections, and prints how long each answer took in ms. A process of its own,
// so that nothing else delays its clock: `node http-load.ts URL CONNECTIONS SECONDS PAUSE_MS`.
const [url = "", connections = "1", seconds = "1", pauseMs = "0"] = process.argv.slice(2);
const agent = new Agent({ keepAlive: true, maxSockets: Number(connections) });
const end = performance.now() + Number(seconds) * 1000;
const took: number[] = [];

function ask(): Promise<void> {
  const from = performance.now();
  return new Promise((resolve, reject) => {
    get(url, { agent }, (answer) => {
      answer.resume();
      answer.on("end", () => {
        took.push(performance.now() - from);
        if (answer.statusCode === 200) resolve();
        else reject(new Error(`${url} returned ${answer.statusCode}`));
      });
    }).on("error", reject);
  });
}

async function askAgainAndAgain(): Promise<void> {
  do {
    await ask();
    if (Number(pauseMs) > 0) await new Promise((resolve) => setTimeout(resolve, Number(pauseMs)));
  } while (performance.now() < end);
}

await Promise.all(Array.from({ length: Number(connections) }, askAgainAndAgain));
agent.destroy();
console.log(JSON.stringify(took));
