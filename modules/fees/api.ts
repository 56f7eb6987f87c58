/** The declaration of the fees module (SPEC.md). Its parameters are the floors and targets of FE1 and the weights of FE13 and FE14.
 *  The ledger charges the prices (FE3, FE4, FE5), and the SDK chooses its offers from them (FE16, FE17, FE19).
 *  Nodes refuse lower offers before they check a signature (FE18). */

export { fees } from "../../types/fees/fees.ts";
