/** Keeps NR10 true: reads the sources for calls that run on the runtime's shared threads, or that look names up past the resolver. */

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../command/paths.ts";

const ON_SHARED_THREADS = {
  "node:crypto": /^(scrypt|pbkdf2|hkdf|argon2|generateKey|generateKeyPair|generatePrime|randomFill|subtle|webcrypto)$/,
  "node:zlib": /(?<!Sync|crc32)$/,
  "node:dns": /./,
  "node:dns/promises": /./,
};

t.test("NR10: no long-running program derives keys, compresses or looks names up on the shared threads", async (t) => {
  const paths = globSync("{node,command,p2p,storage,modules,exchange/integrations,exchange/modules,exchange/venue_file}/**/*.ts", {
    cwd: PROJECT_ROOT,
  });
  const users = paths.filter((path) => {
    if (/\/(test|sim)\//.test(path)) return false;
    const imports = [...readFileSync(join(PROJECT_ROOT, path), "utf8").matchAll(/^import (?!type )([^;]+) from "(node:[\w/]+)";/gm)];
    return imports.some(([, names, from]) => names.match(/\w+/g).some((name) => ON_SHARED_THREADS[from]?.test(name)));
  });
  t.same(users.toSorted(), ["command/names/helpers.ts", "command/names/resolver.ts"]);
});
