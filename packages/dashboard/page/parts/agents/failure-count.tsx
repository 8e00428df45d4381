/** A table cell that shows a number of failures, as a link to the failed tasks. */
import { whole } from "../../format.ts";

interface FailureCountProps {
  readonly failed: number;
  readonly total: number;
  readonly href: string;
}

export function FailureCount({ failed, total, href }: FailureCountProps) {
  const text = total === 0 ? "–" : `${whole(failed)} of ${whole(total)}`;
  return (
    <td class="num">
      {failed === 0 ? (
        text
      ) : (
        <a class="tone-bad" href={href} title="Show the tasks">
          {text}
        </a>
      )}
    </td>
  );
}
