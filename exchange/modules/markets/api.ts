/** The declaration of the markets module: order books with subaccounts (SPEC.md). Its wire types are in exchange/types/markets/. */

export { markets } from "../../../types/markets/declaration.ts";
