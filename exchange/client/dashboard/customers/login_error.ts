/** Why a wallet or a passkey gave no seed. Its message is shown to the customer. */

export class LoginError extends Error {
  override readonly name = "LoginError";
}

export const messageOf = (error: unknown): string => {
  const { message } = Object(error) as { readonly message?: unknown };
  return (typeof message === "string" ? message : String(error)).slice(0, 300);
};
