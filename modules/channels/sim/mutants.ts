/** Planted bugs of channels. The simulator must find those of the state, and the module's tests those of the parties. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const CLOSING = { class: "channels", rule: "CH5", file: "modules/channels/state/closing.ts", scenario: "channels_halt" } as const;
const PAYOUT = { ...CLOSING, rule: "CH6", file: "modules/channels/state/payout.ts" } as const;
const KILLS = { class: "channels", rule: "CH3", test: "modules/channels/test/kills.test.ts" } as const;
const PROTOCOL = { ...KILLS, test: "modules/channels/test/protocol.test.ts" } as const;
const [CLIENT, PROVIDER, TOWER] = ["client/channels/client_side.ts", "client/channels/provider.ts", "client/channels/tower.ts"];

export const MUTANTS: readonly Mutant[] = [
  {
    ...CLOSING,
    name: "expired-quote-counts",
    find: "context.block.timeMs >= input.expiryMs",
    replace: "false",
    what: "A quote counts after its expiry.",
  },
  {
    ...CLOSING,
    name: "closing-silences-quote",
    find: ": nowMs < record.endsAtMs;",
    replace: ": false;",
    what: "The chain takes no quote for a closing channel, so a provider gets a last look by closing.",
  },
  {
    ...CLOSING,
    name: "halt-runs-channel-clock",
    rule: "CH10",
    file: "modules/channels/state/index.ts",
    find: "advanceDisputeTime(tables.clock, timeMs)",
    replace: "tables.clock.put({}, { timeMs, disputeMs: disputeTimeOf(tables.clock) + timeMs - (tables.clock.get({})?.timeMs ?? timeMs) })",
    what: "The time for which the chain stands counts towards challenge periods.",
  },
  {
    ...CLOSING,
    name: "answer-extends-period",
    find: "isOpen ? nowMs + record.periodMs : record.endsAtMs",
    replace: "nowMs + record.periodMs",
    what: "Each higher version begins the period again.",
  },
  {
    ...CLOSING,
    name: "older-state-wins",
    find: "version <= record.version",
    replace: "version === record.version",
    what: "An older state replaces a newer one.",
  },
  {
    ...CLOSING,
    name: "client-signs-alone",
    rule: "CH2",
    find: "return isSignedBy(verifyEd25519, providerKey, message, submitted.providerSignature);",
    replace: "return true;",
    what: "A state counts without the provider's signature.",
  },
  {
    ...CLOSING,
    name: "stranger-closes-channel",
    find: "isOpen && !isParty(context, record)",
    replace: "false",
    what: "A tower can close a channel with a state that it holds.",
  },
  {
    ...PAYOUT,
    name: "channel-settles-early",
    find: " || disputeTimeOf(context.tables.clock) < record.endsAtMs",
    replace: "",
    what: "A channel is settled within its period.",
  },
  {
    ...PAYOUT,
    name: "any-state-settles",
    find: "stateHashOf({ net, salt }) !== record.hash",
    replace: "false",
    what: "A channel is settled at a state other than that behind the winning hash.",
  },
  {
    ...KILLS,
    name: "countersignature-before-sync",
    file: PROVIDER,
    find: "await entry.replace({ ...entry.value, firm });",
    replace: "entry.replace({ ...entry.value, firm }).catch(() => undefined);",
    what: "The provider's signature leaves before the state is synced.",
  },
  {
    ...KILLS,
    name: "proposal-before-sync",
    file: CLIENT,
    find: "const synced = await stored.replace({ ...stored.value, pending });",
    replace: "const synced = stored;",
    what: "The client's signature leaves before the state is synced.",
  },
  {
    ...KILLS,
    name: "tower-acknowledges-before-sync",
    rule: "CH7",
    file: TOWER,
    find: "await served.enqueue(",
    replace: "void served.enqueue(",
    what: "A tower acknowledges a state that it has not synced.",
  },
  {
    ...KILLS,
    name: "tower-forgets-at-restart",
    rule: "CH7",
    file: TOWER,
    find: "await channels.load();",
    replace: "",
    what: "After a restart, a tower looks only at channels that get a new state.",
  },
  {
    ...PROTOCOL,
    name: "tower-takes-older-state",
    rule: "CH7",
    file: TOWER,
    find: "signed.version > (entry.value?.signed.version ?? 0)",
    replace: "true",
    what: "A cheater can replace a tower's state by an older one.",
  },
  {
    ...PROTOCOL,
    name: "client-keeps-quote-when-closing",
    rule: "CH4",
    file: CLIENT,
    find: "if (quote === null) return false;",
    replace: 'if (quote === null || (await this.view.look())?.phase !== "open") return false;',
    what: "The client does not send its quote to the chain if the provider has closed.",
  },
  {
    ...PROTOCOL,
    name: "client-pays-itself",
    file: PROVIDER,
    find: "amounts.some((amount) => amount < 0n)",
    replace: "amounts.every((amount) => amount < 0n)",
    what: "The provider countersigns a payment that takes one asset from it.",
  },
  {
    ...PROTOCOL,
    name: "provider-signs-unseen",
    rule: "CH9",
    file: PROVIDER,
    find: 'if (!view.isRecent) return "busy";',
    replace: "",
    what: "A provider that is cut off from the chain goes on countersigning.",
  },
];
