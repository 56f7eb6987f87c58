/** The declaration of the channels module: deposits and disputes of state channels (SPEC.md). */

export { channels } from "../../types/channels/channels.ts";
