/** How the page is built, beside what its callers say (node/dashboard/files.ts): some packages have a smaller stand-in. */

import { fileURLToPath } from "node:url";

const fileOf = (path) => fileURLToPath(new URL(path, import.meta.url));

export default {
  // Codecs that the page never uses are left out.
  worker: { rolldownOptions: { treeshake: { manualPureFunctions: ["defineCodec", "eitherCodec", "ssz"] } } },
  resolve: {
    alias: [
      { find: /^@chainsafe\/as-sha256$/, replacement: fileOf("proof/sha256.ts") },
      { find: /^lru-cache$/, replacement: fileOf("proof/lru_cache.ts") },
    ],
  },
};
