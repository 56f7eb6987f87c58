/** A temporary folder outside the checkout, as a user has one. */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";

export function createFolder(t: Test): { readonly path: string; write(name: string, text: string): string } {
  const path = realpathSync(mkdtempSync(join(tmpdir(), "sealstone-application-")));
  t.teardown(() => rmSync(path, { recursive: true, force: true, maxRetries: 5 }));
  return {
    path,
    write(name, text) {
      writeFileSync(join(path, name), text);
      return join(path, name);
    },
  };
}
