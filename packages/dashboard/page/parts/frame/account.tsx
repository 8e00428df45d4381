/** Shows who is signed in, and a button to sign out. Renders nothing without a token. */
import { reader } from "../../reader.ts";
import { signOut, token } from "../../session.ts";
import { useStore } from "../../store.ts";

export function Account() {
  const who = useStore(reader, (one) => one?.who);
  if (who === undefined || token() === undefined) return null;
  return (
    <p class="account">
      <span class="only-wide" dir="auto">
        {who}
      </span>
      <button type="button" onClick={signOut}>
        Sign out
      </button>
    </p>
  );
}
