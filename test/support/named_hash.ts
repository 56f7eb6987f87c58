/** Well-formed hashes for tests that only need to tell transactions apart. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { asciiBytes } from "../../types/bytes.ts";
import type { TransactionHash } from "../../types/ids.ts";

export const hashNamed = (name: string): TransactionHash => hashTransaction(asciiBytes(name));
