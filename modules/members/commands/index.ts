/** Commands of `sealstone validator` about seats: apart, so that a validator that runs loads nothing of them. */

const COMMANDS = ["status", "register", "rotate", "leave", "approve", "address", "owner", "bond", "unbond"] as const;
export type MemberCommand = (typeof COMMANDS)[number];

export const isMemberCommand = (word: string | undefined): word is MemberCommand => COMMANDS.some((command) => command === word);
