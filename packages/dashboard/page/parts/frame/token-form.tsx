/** Lets the reader sign in, or asks for a token or key. */
import type { SignInProvider } from "@triad/protocol/words";
import { useRef, useState } from "preact/hooks";
import { enter, signIn } from "../../session.ts";
import { useAnswer } from "../hooks/use-answer.ts";

function Provider({
  provider,
  onFailed,
}: {
  readonly provider: SignInProvider;
  readonly onFailed: (why: string) => void;
}) {
  const startSignIn = (): void =>
    void signIn(provider).catch((error: unknown) =>
      onFailed(error instanceof Error ? error.message : String(error)),
    );
  return (
    <p>
      <button type="button" class="primary" onClick={startSignIn}>
        Sign in
      </button>{" "}
      <span class="quiet">at {new URL(provider.issuer).host}</span>
    </p>
  );
}

/** @param why what was wrong with the last token; empty if there was none */
export function TokenForm({ why }: { readonly why: string }) {
  const input = useRef<HTMLInputElement>(null);
  const [failure, setFailure] = useState("");
  const { value, error } = useAnswer<{ readonly providers: readonly SignInProvider[] }>(
    "/v1/sign-in",
  );
  const providers = value?.providers ?? [];
  const errorMessage = failure || why;
  const submit = (event: Event): void => {
    event.preventDefault();
    const token = input.current?.value.trim() ?? "";
    if (token !== "") enter(token);
  };
  return (
    <form class="card token-form" onSubmit={submit}>
      <h1>{providers.length > 0 ? "Sign in" : "This cluster requires a token"}</h1>
      {errorMessage === "" ? null : (
        <p id="token-wrong" class="tone-bad" role="alert">
          {errorMessage}
        </p>
      )}
      {providers.map((provider) => (
        <Provider key={provider.issuer} provider={provider} onFailed={setFailure} />
      ))}
      {error instanceof Error ? <p class="quiet">{error.message}</p> : null}
      <p>
        {providers.length > 0 ? "Or enter" : "Enter"} a key, or the value that{" "}
        <code>TRIAD_API_TOKEN</code> had when the cluster was started. It is kept in this tab until
        you close it, and is sent to the cluster's coordinators only.
      </p>
      <label for="token">Token</label>
      <div class="field-line">
        <input
          id="token"
          ref={input}
          type="password"
          autocomplete="current-password"
          aria-describedby={errorMessage === "" ? undefined : "token-wrong"}
          required
        />
        <button type="submit" class={providers.length > 0 ? "" : "primary"}>
          Open
        </button>
      </div>
    </form>
  );
}
