/** The testnet's command in a process whose clock jumps again and again, as it does across a suspend. */

const JUMP_MS = 1_000_000;
const INTERVAL_MS = 700;

const realNow = performance.now.bind(performance);
let jumpedMs = 0;
performance.now = () => realNow() + jumpedMs;
setInterval(() => {
  jumpedMs += JUMP_MS;
}, INTERVAL_MS).unref();

await import("../../scripts/testnet.ts");
