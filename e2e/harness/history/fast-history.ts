// Preloaded into a server of any version. Its wall clock runs 4 times as fast, so each 15 s sample closes a minute of history.
const realNow = Date.now;
const origin = Number(process.env.FAST_HISTORY_ORIGIN_MS);
Date.now = (): number => origin + 4 * (realNow() - origin);
