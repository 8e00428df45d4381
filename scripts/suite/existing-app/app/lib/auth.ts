/** The application's sign-in. Everybody is Ada here. */
export async function getUserId(_request: Request): Promise<string | undefined> {
  return "ada";
}
