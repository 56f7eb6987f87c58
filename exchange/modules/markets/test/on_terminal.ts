/** A program: `sealstone`, printing as it does on a terminal. */

import process from "node:process";

Object.defineProperty(process.stdout, "isTTY", { value: true });
await import("../../../../scripts/sealstone.ts");
