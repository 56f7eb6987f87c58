/** The declaration of the venue module: keys with a threshold, a guardian, and announcements that wait (SPEC.md). */

export { venue } from "../../types/venue/venue.ts";
