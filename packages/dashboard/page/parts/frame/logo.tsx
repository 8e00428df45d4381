/** Triad's logo: three connected nodes. */
export function Logo() {
  return (
    <svg class="logo" viewBox="0 0 32 32" width="22" height="22" aria-hidden="true">
      <path d="M16 7 7 24h18z" fill="none" stroke="currentColor" stroke-width="2.5" />
      <circle cx="16" cy="7" r="5" fill="currentColor" />
      <circle cx="7" cy="24" r="5" fill="currentColor" />
      <circle cx="25" cy="24" r="5" fill="currentColor" />
    </svg>
  );
}
