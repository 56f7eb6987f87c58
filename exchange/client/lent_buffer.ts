/** Lends the Buffer once more, for codecs.ts of this folder. */

import "../../client/codecs.ts";

import { lend } from "../../client/lent_buffer.ts";

lend();
