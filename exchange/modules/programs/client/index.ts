/** `createClient(…).use(program)`: deploys, calls and reads users' programs, by their names and in decimals and symbols. */

import "../../../../client/codecs.ts";

import type { ClientExtension } from "../../../../client/modules/client.ts";
import { orThrow } from "../../../../client/modules/errors.ts";
import { call, deploy, prepareCall, upload, view } from "./calls.ts";
import type { ProgramClient } from "./interface.ts";
import { accountOf, hashOf, ProgramReader, recordOf } from "./reads.ts";

export type * from "./interface.ts";

const WHAT = { what: "The program cannot be read" };

/** The extension for WebAssembly programs: `createClient(options).use(program)`. */
export const program: ClientExtension<"program", ProgramClient> = {
  name: "program",
  extend(client, session) {
    const reader = new ProgramReader(client);
    const parts = { client, session, reader };
    return {
      upload: (...given) => upload(parts, ...given),
      deploy: (...given) => deploy(parts, ...given),
      call: (...given) => call(parts, ...given),
      operation: async (...given) => (await prepareCall(parts, ...given)).operation,
      view: (...given) => view(parts, ...given),
      async show(name, options) {
        const account = accountOf(name);
        const { value, height } = orThrow(await reader.raw.instances.prove({ program: account }, options), WHAT);
        return value && { ...recordOf(account, value), height };
      },
      list: (options) => reader.list(options),
      methods: (...given) => reader.methods(...given),
      async cell(name, key, options) {
        const proven = await reader.raw.cells.prove({ program: accountOf(name), key: hashOf(key, "The key of a storage slot") }, options);
        return orThrow(proven, WHAT).value?.value;
      },
      code: (...given) => reader.code(...given),
    };
  },
};
