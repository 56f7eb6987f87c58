/** A user's program with a validator and a replica inside. It runs in the validator's folder, and keeps its state there in `state.json`. */

import { readFileSync, writeFileSync } from "node:fs";
import { replicate } from "../../../client/index.ts";
import { startNode } from "../../../scripts/entries/node.ts";

const { account, replicas } = JSON.parse(readFileSync("replica.json", "utf8"));
await using node = await startNode({ config: "config.json", passphraseFile: "passphrase", account });
console.log(JSON.stringify({ rpc: node.url }));

const texts: string[] = [];
const replica = replicate({
  client: node.client,
  name: "texts",
  writers: replicas,
  create: true,
  digests: false,
  deadlineMs: 120_000,
  machine: {
    cursor: () => undefined,
    apply(entries, cursor) {
      const lengths = entries.map(({ data }) => texts.push(new TextDecoder().decode(data)));
      writeFileSync("state.json", JSON.stringify({ texts, cursor }));
      return lengths;
    },
  },
});
await replica.submit("an entry");
await replica.stop();
