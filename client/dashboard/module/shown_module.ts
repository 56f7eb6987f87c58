/** What the parts of a module's page share. */

import type { ModuleApi } from "../../../types/modules/declaration.ts";
import type { DeclarationJson } from "../../../types/modules/declaration_json.ts";

export interface ShownModule {
  readonly api: ModuleApi;
  /** The same as plain data, for the worker. */
  readonly declaration: DeclarationJson;
  /** The URL prefix before `/v1`. */
  readonly node: string;
  /** The URL prefix of the module's routes. */
  readonly base: string;
}

export const ROWS_PER_PAGE = 10;
export const POLL_MS = 1_000;
