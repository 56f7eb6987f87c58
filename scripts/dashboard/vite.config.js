/** How the page is built, beside what its callers say (node/dashboard/files.ts): some packages have a smaller stand-in, and some parts are left out. */

import { fileURLToPath } from "node:url";

const fileOf = (path) => fileURLToPath(new URL(path, import.meta.url));

/** Codecs use SSZ to write and read bytes, and never its Merkle trees or its views of them. What its types need of these when they are made stays. */
const withoutTrees = {
  name: "without-trees",
  load(id) {
    const isTree = /@chainsafe\/(persistent-merkle-tree\/lib\/(?!index|gindex)|ssz\/lib\/view(DU)?\/(?!container\.js|abstract\.js))/.test(
      id,
    );
    return isTree ? "export {};" : undefined;
  },
  /** Whatever else is missing ends the build. */
  onLog(_level, { code, message }) {
    if (code !== "SHIMMED_EXPORT") return true;
    if (/in module ".*@chainsafe\/(persistent-merkle-tree|ssz\/lib\/view)/.test(message)) return false;
    throw new Error(message);
  },
};

export default {
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  worker: {
    plugins: () => [withoutTrees],
    // Codecs that the page never uses are left out.
    rolldownOptions: { shimMissingExports: true, treeshake: { manualPureFunctions: ["defineCodec", "eitherCodec", "ssz"] } },
  },
  resolve: {
    alias: [
      { find: /^@chainsafe\/as-sha256$/, replacement: fileOf("../../client/dashboard/proof/sha256.ts") },
      { find: /^lru-cache$/, replacement: fileOf("../../client/dashboard/proof/lru_cache.ts") },
    ],
  },
};
