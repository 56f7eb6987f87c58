/** The declaration of the guards module: pauses, daily limits and patterns of abuse (SPEC.md). */

export { guards } from "../../types/guards/guards.ts";
