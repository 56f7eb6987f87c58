/** What the handlers of channels share. */

import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { ChannelRecord, channels } from "../api.ts";

export type Context = ModuleContext<typeof channels>;

export const totalsOf = ({ tables }: Context) => tables.totals.get({}) ?? { opened: 0, overruled: 0 };

export const isParty = ({ sender }: Context, { client, provider }: ChannelRecord): boolean => [client, provider].includes(sender.id);
