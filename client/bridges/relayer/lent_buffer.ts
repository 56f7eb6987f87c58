/** Lends the Buffer once more, for codecs.ts of this folder. */

import "../../codecs.ts";

import { lend } from "../../lent_buffer.ts";

lend();
