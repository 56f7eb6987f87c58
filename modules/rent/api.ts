/** The declaration of rent and cold storage. */

export { rent } from "../../types/rent/rent.ts";
