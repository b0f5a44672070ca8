// Preloaded into a server or agent. It adds CLOCK_SHIFT_MS to the wall clock.
const shiftMs = Number(process.env.CLOCK_SHIFT_MS);
const realNow = Date.now;
Date.now = (): number => realNow() + shiftMs;
Object.defineProperty(performance, "timeOrigin", { value: performance.timeOrigin + shiftMs });
